import { spawnSync } from 'node:child_process'

/**
 * Runs this program again in a network with only loopback, so that no client can pass by asking a public registry.
 * @param more arguments by which it knows its second start
 * @returns its exit code
 */
export function runWithLoopbackOnly(...more) {
  const unshare = ['--net', ...(process.getuid() === 0 ? [] : ['--map-root-user'])]
  const withLoopback = ['sh', '-c', 'ip link set lo up && exec "$@"', 'sh']
  const args = [...unshare, ...withLoopback, process.execPath, ...process.argv.slice(1), ...more]
  const { status, error } = spawnSync('unshare', args, { stdio: 'inherit' })
  if (error !== undefined) console.error(`this test needs Linux with unshare and ip: ${error.message}`)
  return status ?? 1
}
