import ipaddr from 'ipaddr.js'

/**
 * Whether an IP address belongs to the public internet: not to this machine, a private network, a link or any other range that the registries of
 * special addresses list.
 */
export function isPublicAddress(address: string): boolean {
  // Also turns an IPv4 address that is written as IPv6 into itself.
  return ipaddr.isValid(address) && ipaddr.process(address).range() === 'unicast'
}
