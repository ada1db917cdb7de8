import { FORMATS } from '../format/format.js'
import { foldName } from '../model/package-id.js'
import type { UpstreamProtocol } from '../model/upstream-package.js'
import type { NamePattern, Upstream } from './upstream.js'

/** npm allows the most. */
const NAME_LENGTH_MAX = 214

/** Whether an upstream registry can have a package of this name. */
export function isUpstreamPackageName(protocol: UpstreamProtocol, name: string): boolean {
  return name.length <= NAME_LENGTH_MAX && FORMATS[protocol].upstreamNames.test(name)
}

/** Whether a pattern stands for a name. Names that look alike count as one, so nobody can slip in between them. */
export function fits(pattern: NamePattern, name: string): boolean {
  return matches(foldName(pattern), foldName(name))
}

/** As {@link fits}, for a pattern that allows something: it must not admit another package with a similar name. */
export function fitsExactly(protocol: UpstreamProtocol, pattern: NamePattern, name: string): boolean {
  return FORMATS[protocol].hasSimilarNames ? matches(pattern, name) : fits(pattern, name)
}

function matches(pattern: string, name: string): boolean {
  return pattern.endsWith('*') ? name.startsWith(pattern.slice(0, -1)) : name === pattern
}

/** Whether a name is reserved for this registry, and never asked for outside. */
export function isReserved(reserved: readonly NamePattern[], name: string): boolean {
  return reserved.some((pattern) => fits(pattern, name))
}

/** Returns the upstream that is asked for a name: only one ever is, the one whose pattern is longest. */
export function upstreamFor<T extends Upstream>(
  upstreams: readonly T[],
  protocol: UpstreamProtocol,
  name: string,
): T | undefined {
  const lengthOf = ({ packages }: T) =>
    Math.max(-1, ...packages.filter((pattern) => fits(pattern, name)).map(({ length }) => length))
  let best: T | undefined
  for (const each of upstreams) {
    if (each.protocol !== protocol || lengthOf(each) < 0) continue
    if (best === undefined || lengthOf(each) > lengthOf(best)) best = each
  }
  return best
}
