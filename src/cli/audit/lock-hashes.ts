/** Turns SHA-256 hashes in hex, with or without `sha256:`, into the form that npm uses. Returns undefined if none is one. */
export function integrityOf(hashes: readonly unknown[]): string | undefined {
  const found = hashes.flatMap((each) => {
    const [, hex] = (typeof each === 'string' && /^(?:sha256:)?([0-9a-f]{64})$/i.exec(each)) || []
    return hex === undefined ? [] : [`sha256-${Buffer.from(hex, 'hex').toString('base64')}`]
  })
  return found.join(' ') || undefined
}
