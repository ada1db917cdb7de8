// The tokens that tools have already, and what becomes of them.

import { readImageLogin } from '../../formats/oci/cli/image-login.js'
import { IMAGE_TOOLS, type ImageTool, imageLogin, isImageTool } from '../../formats/oci/cli/image-tools.js'
import { isOpenUrl } from '../../model/address.js'
import { MarketplaceError } from '../../model/error.js'
import type { CommandContext } from '../command-context.js'
import { WHOLE_TEXT } from './line-settings.js'
import { readSetting } from './settings-file.js'
import { setupOf, type Tool, type ToolPlace, toolFiles } from './tool-files.js'
import { findSigner, findToolToken, type ToolToken } from './tool-token.js'

/** @param moved the token that the tool had for another address. It is used only if it belongs to an account here */
export async function tokenFor(
  context: CommandContext,
  tool: Tool | ImageTool,
  place: ToolPlace,
  given: string | undefined,
  moved?: string,
): Promise<ToolToken> {
  const { url } = place
  const withoutToken = isImageTool(tool) ? undefined : toolFiles(tool, place).withoutToken
  if (withoutToken !== undefined) return { hint: `no token was written: ${withoutToken}` }
  if (isOpenUrl(url)) {
    const why = `${url} is not encrypted, and a token would be readable on the way`
    if (given === undefined) return { hint: `no token was written: ${why}. Use https` }
    throw new MarketplaceError({
      reason: 'INVALID_ARGUMENT',
      field: '--token',
      message: why,
      help: 'use an address with https, or leave out --token',
    })
  }
  const known = await tokenOf(tool, place)
  const sharing = isImageTool(tool) ? [] : (setupOf(tool).sharing ?? [])
  const others = [
    ...(await Promise.all([...sharing, ...NAMING_ADDRESS].map((each) => sharedToken(each, place)))),
    ...IMAGE_TOOLS.map((each) => (each === tool ? undefined : sharedLogin(each, place, isImageTool(tool)))),
  ]
  const token: ToolToken =
    given === undefined
      ? await findToolToken(
          context,
          tool,
          known,
          moved,
          others.filter((each) => each !== undefined),
        )
      : { text: given.trim(), origin: 'the token that you gave' }
  if (token.text !== undefined && token.text !== known && !token.isRenewal) await keepKey(context, known)
  return token
}

/** A token from before the registry had an admin may be the only key that owns some packages. */
export async function keepKey(context: CommandContext, token: string | undefined): Promise<void> {
  const signer = findSigner(token)
  if (signer === undefined) return
  const { keyId, path } = await context.keys.add(signer)
  if (!context.output.json)
    context.output.note(`the old token may own packages, so it is kept as key ${keyId} in ${path}`)
}

/** Tools that keep a token with the address that it is for. */
const NAMING_ADDRESS = ['npm', 'yarn'] as const

/** Returns the token that a tool uses for the registry. */
async function tokenOf(tool: Tool | ImageTool, place: ToolPlace): Promise<string | undefined> {
  if (isImageTool(tool)) return readImageLogin(imageLogin(tool, place))
  const { token } = toolFiles(tool, place)
  return readSetting(token, token.at)
}

/** Returns the token of another tool, unless the user's files name another address for it. */
async function sharedToken(tool: Tool, place: ToolPlace): Promise<string | undefined> {
  const addresses = await storedAddresses(tool, place)
  return addresses.every(({ stored, wanted }) => stored === wanted) ? tokenOf(tool, place) : undefined
}

/** Some tools keep a token under the name of the registry. Returns it if that name is about to stand for another address. */
export async function movedToken(tool: Tool, place: ToolPlace): Promise<string | undefined> {
  const { token, tokenCopy = token, isTokenForHost } = toolFiles(tool, place)
  if (isTokenForHost) return undefined
  const addresses = await storedAddresses(tool, place)
  const isMoved = addresses.some(({ stored, wanted }) => stored !== undefined && stored !== wanted)
  return isMoved ? readSetting(tokenCopy, tokenCopy.at) : undefined
}

/** Returns the addresses of the registry in the user's files, beside those that `setup` would write. */
function storedAddresses(tool: Tool, place: ToolPlace) {
  // A script can change with a new release, although its address stays.
  const files = toolFiles(tool, place).user.filter(({ format }) => format !== WHOLE_TEXT)
  const pairs = files.flatMap((file) =>
    file.settings
      .filter(({ value }) => String(value).includes(place.url))
      .map(async ({ at, value }) => ({ stored: await readSetting(file, at), wanted: value })),
  )
  return Promise.all(pairs)
}

/** @param mayAsk whether to ask a credential helper, which can prompt the user */
function sharedLogin(tool: ImageTool, place: ToolPlace, mayAsk: boolean): string | undefined {
  const login = imageLogin(tool, place)
  return login.helper === undefined || mayAsk ? readImageLogin(login) : undefined
}
