import ipaddr from 'ipaddr.js'
import { isLoopback } from '../../model/address.js'
import { MarketplaceError } from '../../model/error.js'

export type Environment = Readonly<Record<string, string | undefined>>

/**
 * Returns the proxy for an address, by `HTTPS_PROXY`, `HTTP_PROXY` and `NO_PROXY`. As with curl, the lower-case name of each counts first. Loopback
 * addresses have no proxy.
 * @throws INVALID_ARGUMENT if the variable names no HTTP proxy
 */
export function proxyFor(target: URL, env: Environment): URL | undefined {
  const name = nameIn(env, target.protocol === 'https:' ? 'https_proxy' : 'http_proxy')
  const text = env[name]?.trim() ?? ''
  if (text === '' || isLoopback(target.host)) return undefined
  const exceptions = (env[nameIn(env, 'no_proxy')] ?? '').toLowerCase().split(/[\s,]+/)
  if (exceptions.some((each) => each !== '' && isException(target, each))) return undefined
  const address = text.includes('://') ? text : `http://${text}`
  if (/^https?:/i.test(address) && URL.canParse(address)) return new URL(address)
  throw new MarketplaceError({
    reason: 'INVALID_ARGUMENT',
    field: name,
    message: `${name} is ${JSON.stringify(text.replace(/^(\w+:\/\/)?.*@/s, '$1[redacted]@'))}, which is not the address of an HTTP proxy`,
    help: 'use one such as http://proxy.example.org:3128, with special characters of a password percent-encoded',
  })
}

/** The host of an address, without the brackets of IPv6. */
export function hostOf({ hostname }: URL): string {
  return hostname.replace(/^\[(.*)\]$/, '$1')
}

/** The port of an address, also if it is the default one. */
export function portOf({ port, protocol }: URL): number {
  return Number(port) || (protocol === 'https:' ? 443 : 80)
}

function nameIn(env: Environment, name: string): string {
  return (env[name] ?? '') === '' ? name.toUpperCase() : name
}

/** @param entry `*`, a network, or a domain or an IP address with an optional port. A domain includes its subdomains */
function isException(target: URL, entry: string): boolean {
  if (entry === '*') return true
  const host = hostOf(target).replace(/\.$/, '')
  const [, listed = entry, port] = /^\[(.+)\](?::(\d+))?$/.exec(entry) ?? /^([^:]+):(\d+)$/.exec(entry) ?? []
  if (port !== undefined && Number(port) !== portOf(target)) return false
  if (!ipaddr.isValid(host)) return `.${host}`.endsWith(`.${listed.replace(/^\*?\.|\.$/g, '')}`)
  const address = ipaddr.parse(host)
  if (ipaddr.isValid(listed)) return ipaddr.parse(listed).toString() === address.toString()
  if (!ipaddr.isValidCIDR(listed)) return false
  const [network, bits] = ipaddr.parseCIDR(listed)
  return network.kind() === address.kind() && address.match(network, bits)
}

/** Returns what to do about the code of a connection error, if the CA of the server is unknown. */
export function unknownCaHelp(code: string | undefined): string | undefined {
  return /SELF_SIGNED|UNABLE_TO_(GET_ISSUER|VERIFY)/.test(code ?? '')
    ? 'if a private CA signed its certificate, name the file of the CA certificate in NODE_EXTRA_CA_CERTS'
    : undefined
}
