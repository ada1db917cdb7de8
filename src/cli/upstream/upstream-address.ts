import { readFile } from 'node:fs/promises'
import { isUpstreamToken, upstreamTokenOf } from '../../client/typed-upstream.js'
import { MarketplaceError } from '../../model/error.js'
import { decodeFileText } from '../../model/file-text.js'

/** Returns the secret that nodes send to an upstream. @throws FILE_INVALID, INVALID_ARGUMENT */
export async function readUpstreamToken(options: {
  readonly tokenFile?: string
  readonly user?: string
}): Promise<Uint8Array | undefined> {
  const { tokenFile: path, user } = options
  if (user !== undefined && (path === undefined || user.includes(':')))
    throw new MarketplaceError({
      reason: 'INVALID_ARGUMENT',
      field: '--user',
      message: '--user takes a name without a colon, and needs a file with the password',
      help: 'use --user NAME --token-file FILE',
    })
  if (path === undefined) return undefined
  const bytes = await readFile(path).catch((cause) => {
    throw refusedToken(path, `cannot be read: ${(cause as Error).message}`)
  })
  const text = decodeFileText(bytes, (why) => refusedToken(path, `cannot be read: ${why}`)).trim()
  if (text === '') throw refusedToken(path, 'is empty')
  const token = upstreamTokenOf(text, user)
  if (isUpstreamToken(token)) return Buffer.from(token)
  throw refusedToken(
    path,
    'has several lines or words, more than 4,096 characters, or some that are not ASCII',
  )
}

function refusedToken(path: string, why: string): MarketplaceError {
  return new MarketplaceError({
    reason: 'FILE_INVALID',
    field: '--token-file',
    message: `${path} ${why}`,
    help: 'write only the token of the other registry into a file, or a whole header such as `Bearer TOKEN`; for a password, add --user NAME',
  })
}
