/**
 * Returns the shell command that puts a token into `~/.netrc`. It drops the line of an earlier token: curl takes the first entry for a
 * host, and pip the last.
 */
export function netrcLine(url: string, token: string): string {
  const entry = `machine ${new URL(url).hostname} login __token__ password`
  return `(umask 077; old=$(grep -vsF '${entry}' ~/.netrc || true); printf '%s\\n' "$old" '${entry} ${token}' > ~/.netrc)`
}
