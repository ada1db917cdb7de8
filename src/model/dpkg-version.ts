// The order of versions in Debian and Ubuntu: deb-version(7). Apply uses it, so its results never change.

/** `[EPOCH:]UPSTREAM[-REVISION]`. Like dpkg, it takes an upstream version that begins with a letter. */
const VERSION = /^(?:(\d+):)?([A-Za-z0-9][A-Za-z0-9.+~:-]*?)(?:-([A-Za-z0-9.+~]+))?$/
const VERSION_LENGTH_MAX = 256

export function isDpkgVersion(text: string): boolean {
  return text.length <= VERSION_LENGTH_MAX && VERSION.test(text)
}

/** Both must be versions. */
export function compareDpkgVersions(one: string, other: string): number {
  const [, epoch = '0', upstream = '', revision = ''] = VERSION.exec(one) ?? []
  const [, otherEpoch = '0', otherUpstream = '', otherRevision = ''] = VERSION.exec(other) ?? []
  return (
    compareDigits(epoch, otherEpoch) ||
    comparePart(upstream, otherUpstream) ||
    comparePart(revision, otherRevision)
  )
}

/** A part alternates between text without digits, and digits. */
function comparePart(one: string, other: string): number {
  const pieces = one.split(/(\d+)/)
  const otherPieces = other.split(/(\d+)/)
  for (let at = 0; at < Math.max(pieces.length, otherPieces.length); at++) {
    const compare = at % 2 === 0 ? compareText : compareDigits
    const order = compare(pieces[at] ?? '', otherPieces[at] ?? '')
    if (order !== 0) return order
  }
  return 0
}

function compareText(one: string, other: string): number {
  for (let at = 0; at < Math.max(one.length, other.length); at++) {
    const order = rankOf(one[at]) - rankOf(other[at])
    if (order !== 0) return Math.sign(order)
  }
  return 0
}

/** A tilde comes before the end of a text. Then come letters, and then the other characters. */
function rankOf(character: string | undefined): number {
  if (character === undefined) return 0
  if (character === '~') return -1
  return character.charCodeAt(0) + (/[A-Za-z]/.test(character) ? 0 : 256)
}

/** Compares numbers of any length. No digits count as 0. */
export function compareDigits(one: string, other: string): number {
  const digits = one.replace(/^0+/, '')
  const otherDigits = other.replace(/^0+/, '')
  if (digits.length !== otherDigits.length) return Math.sign(digits.length - otherDigits.length)
  if (digits === otherDigits) return 0
  return digits < otherDigits ? -1 : 1
}
