const SHOWN_LINES_MAX = 30
let failures = 0

/** Prints the problems that `find` returns or throws. The test goes on, so that one run shows all of them. */
export async function check(title, find) {
  const problems = await (async () => find())().catch(({ message }) => [message])
  if (problems.length > 0) failures++
  console.log(`  ${problems.length === 0 ? 'ok' : `FAILED (${problems.length})`}  ${title}`)
  for (const problem of problems.slice(0, SHOWN_LINES_MAX)) console.log(`      ${problem}`)
}

export function exitWithVerdict() {
  console.log(failures === 0 ? 'all passed' : `${failures} failed`)
  process.exit(failures === 0 ? 0 : 1)
}
