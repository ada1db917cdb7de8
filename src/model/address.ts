import { MarketplaceError } from './error.js'
import { quoted } from './quoted.js'

/** A name or an IPv4 address, or an IPv6 address in brackets (RFC 3986, 3.2.2); then a port. */
const FORM = /^([\p{L}\p{M}\p{N}._-]{1,253}|\[([0-9A-Fa-f:.]+)(?:%[\w.-]{1,64})?\]):(\d{1,5})$/u
const PORT_MAX = 65_535

/** Whether a node can listen at or be reached at the address: 127.0.0.1:7401, node-1.example:7401, [::1]:7401. */
export function isAddress(text: string, { portMin = 1 }: { readonly portMin?: 0 | 1 } = {}): boolean {
  const [, host, ipv6, port] = FORM.exec(text) ?? []
  if (host === undefined || (ipv6 !== undefined && !URL.canParse(`http://[${ipv6}]`))) return false
  return Number(port) >= portMin && Number(port) <= PORT_MAX
}

/**
 * Returns a checked `host:port` without the white space around it.
 * @param options.portMin 0 for a listen address, for which the system may choose a free port. Default 1.
 * @throws CONFIG_INVALID; its help suggests the address that was probably meant
 */
export function toAddress(
  text: string,
  field?: string,
  options?: { readonly portMin?: 0 | 1 | undefined },
): string {
  const address = text.trim()
  if (isAddress(address, options)) return address
  throw new MarketplaceError({
    reason: 'CONFIG_INVALID',
    field,
    message: `${quoted(text)} is not host:port`,
    help: `write ${meantAddress(address) ?? 'for example 127.0.0.1:7401, or [::1]:7401 for an IPv6 address'}`,
  })
}

const SOCKET_SCHEME = 'unix:'

/** Whether an endpoint is a socket file on this machine: `unix:/run/ggen-market.sock`. */
export function isSocketFile(endpoint: string): boolean {
  return endpoint.startsWith(`${SOCKET_SCHEME}/`)
}

/** Returns the endpoint of a socket file. @param path absolute */
export function socketEndpoint(path: string): string {
  return `${SOCKET_SCHEME}${path}`
}

/** Whether an endpoint is the URL of a gateway. */
export function isUrl(endpoint: string): boolean {
  return /^https?:\/\//i.test(endpoint)
}

/** Whether others on the network can read what is sent to a checked URL. */
export function isOpenUrl(url: string): boolean {
  return url.startsWith('http://') && !isLoopback(new URL(url).host)
}

/** The error for a login at an {@link isOpenUrl}. */
export function notEncrypted(url: string): MarketplaceError {
  return new MarketplaceError({
    reason: 'CONFIG_INVALID',
    field: 'endpoints',
    message: `${url} is not encrypted, so others on the network could act in your name`,
    help: 'use an address with https. Plain http works only on this machine, or without a login',
  })
}

/** Returns a checked endpoint: the URL of a gateway without a slash at the end, or a node's `host:port` or socket file. @throws CONFIG_INVALID */
export function toEndpoint(text: string, field?: string): string {
  const given = text.trim()
  if (!isUrl(given)) return isSocketFile(given) ? given : toAddress(text, field)
  const url = URL.canParse(given) ? new URL(given) : undefined
  if (url !== undefined && url.href === `${url.origin}${url.pathname}`) return url.href.replace(/\/+$/, '')
  throw new MarketplaceError({
    reason: 'CONFIG_INVALID',
    field,
    message: `${quoted(withoutCredentials(text))} is not the URL of a registry`,
    help: 'write a URL without user, query or fragment, such as https://packages.example.org',
  })
}

/** Splits a checked host:port. The brackets of an IPv6 address are removed. */
export function splitAddress(address: string): { readonly host: string; readonly port: number } {
  const colon = address.lastIndexOf(':')
  return { host: address.slice(0, colon).replace(/^\[(.*)\]$/, '$1'), port: Number(address.slice(colon + 1)) }
}

/** Removes scheme and path and puts an IPv6 address in brackets. Undefined if the result is still not an address. */
function meantAddress(text: string): string | undefined {
  const bare = text.replace(/^[A-Za-z][A-Za-z0-9+.-]*:\/\//, '').replace(/\/.*$/s, '')
  const address = bare.replace(/^([^[\]]*:[^[\]]*):(\d+)$/, '[$1]:$2')
  return isAddress(address) ? address : undefined
}

/**
 * Whether a connection to the address always stays on this machine: localhost, 127.0.0.0/8, ::1, and the unspecified
 * addresses 0.0.0.0 and ::.
 */
export function isLoopback(address: string): boolean {
  if (!URL.canParse(`http://${address}`)) return false
  // URL normalizes the spelling: 127.1 becomes 127.0.0.1, and 0:0:0:0:0:0:0:1 becomes ::1.
  const { hostname } = new URL(`http://${address}`)
  return /^(?:(?:.+\.)?localhost\.?|127\.[\d.]+|0\.0\.0\.0|\[::1?\]|\[::ffff:(?:7f[\da-f]{2}:[\da-f]+|0:0)\])$/.test(
    hostname,
  )
}

/** Hides the user and the password of each URL in a text, also of one that cannot be parsed. */
export function withoutCredentials(text: string): string {
  return text.replace(/:\/\/[^\s"]{1,2000}@/g, '://[redacted]@')
}

/** Returns whether an address means all addresses of a machine (0.0.0.0, [::]). A node can listen on it, but nothing can connect to it. */
export function isWildcard(address: string): boolean {
  return /^(0\.0\.0\.0|\[[0:]+\]):\d+$/.test(address)
}
