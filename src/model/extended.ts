/**
 * The same as `{ ...base, ...more }`, for code that runs for every call. In Node 20, a literal that begins with a spread and then adds a
 * property gets a new hidden class each time. That costs ten times as much, and slows all code that reads the object.
 */
export function extended<Base extends object, const More extends object>(
  base: Base,
  more: More,
): Base & More {
  return Object.assign({}, base, more)
}
