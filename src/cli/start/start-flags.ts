import { CONFIG_FILE_NAME } from '../../config/config-file.js'
import { readProxies, readPublicUrl } from '../../config/gateway-setting.js'
import { Refusal, show } from '../../config/setting.js'
import { isAddress, isWildcard } from '../../model/address.js'
import { MarketplaceError } from '../../model/error.js'
import { parseInvitation } from '../../trust/invitation-text.js'
import type { StartOptions } from './start-options.js'
import { withPort } from './this-machine.js'

/** Checks each flag of `start` by itself. @throws CONFIG_INVALID */
export function readFlags({
  port,
  url,
  trustedProxies,
  host,
  join: invitation,
  config,
  data,
  restore,
}: StartOptions) {
  const read = <T>(flag: string, given: string | undefined, parse: (given: string) => T) => {
    try {
      return given === undefined ? undefined : parse(given)
    } catch (error) {
      if (!(error instanceof Refusal)) throw error
      const { message, help } = error
      throw new MarketplaceError({
        reason: 'CONFIG_INVALID',
        field: flag,
        message: `${flag} ${message}`,
        help,
      })
    }
  }
  const refuse = (given: string, help: string): never => {
    throw new Refusal(`is ${show(given)}`, help)
  }
  read('--config', config, (given) =>
    refuse(
      given,
      `leave it out: start reads ${CONFIG_FILE_NAME} in its data folder. Or use \`ggen-market serve\``,
    ),
  )
  read('--data', data, (given) => given.trim() !== '' || refuse(given, 'name a folder, or leave it out'))
  if (invitation !== undefined)
    read('--restore', restore, (given) =>
      refuse(given, 'leave it out: a node that joins gets its data from the cluster'),
    )
  return {
    url: read('--url', url, (given) => {
      const found = readPublicUrl(given)
      const root = found.replace(/\/(npm|cargo\/index)$/, '')
      return root === found ? found : refuse(given, `use ${root}: the registry adds that path itself`)
    }),
    proxies: read('--trusted-proxies', trustedProxies, readProxies),
    port: read('--port', port, (given) =>
      /^\d+$/.test(given) && isAddress(`a:${given}`)
        ? Number(given)
        : refuse(given, 'use a number from 1 to 65535'),
    ),
    host: read('--host', host, (given) =>
      isAddress(withPort(given, 1)) && !isWildcard(withPort(given, 1))
        ? given
        : refuse(given, 'use one address of this machine without a port, such as 10.0.0.1'),
    ),
    invitation: read('--join', invitation, (given) => parseInvitation(given, '--join')),
  }
}
