import { MarketplaceError } from '../../../model/error.js'

const BUILD_AGAIN = 'build it again, for example with `uv build`, and neither rename nor repack it'

export function invalid(why: string, cause?: unknown): MarketplaceError {
  const message = `the distribution is refused: ${why}`
  return new MarketplaceError({ reason: 'ARCHIVE_INVALID', field: 'file', message, help: BUILD_AGAIN, cause })
}

export function mismatch(message: string): MarketplaceError {
  return new MarketplaceError({ reason: 'MANIFEST_MISMATCH', field: 'file', message, help: BUILD_AGAIN })
}

export function tooLarge(what: string, max: number): MarketplaceError {
  return new MarketplaceError({
    reason: 'LIMIT_EXCEEDED',
    field: 'file',
    message: `the distribution is refused: ${what}, the limit is ${max}`,
    help: 'remove what its users do not need, or split it',
    details: { limit: String(max) },
  })
}
