// Translates between the paths below an old address and those of the routes.
import { OLD_LAYOUTS } from '../../archive/file-formats.js'
import { isAtOrBelow, type OldAddress } from '../../model/old-address.js'

/** Returns the path of a URL. Artifactory's clients may add properties such as `;build.number=7` to any part of it. */
export function pathOf(url: string): string {
  const [path = ''] = url.split('?', 1)
  return path.startsWith('/artifactory/') ? path.replace(/;[^/=;]+=[^/]*/g, '') : path
}

/** Returns the URL of the route that answers for one below an old address. Undefined if its format has no layout. */
export function routedUrl(address: OldAddress, url: string, method: string): string | undefined {
  const layout = OLD_LAYOUTS[address.format]
  if (layout === undefined) return undefined
  const rest = pathOf(url).slice(address.path.length).replace(/^\/*/, '/')
  const query = url.includes('?') ? url.slice(url.indexOf('?')) : ''
  return baseOf(address) + layout.route(rest, method) + query
}

/** Returns a path of the gateway as the caller of an old address must get it: npm sends a token only below the address that it knows. */
export function linkedPath(address: OldAddress, path: string): string {
  const base = baseOf(address)
  return isAtOrBelow(path, base) ? address.path + path.slice(base.length) : path
}

function baseOf({ format, folder }: OldAddress): string {
  return `${OLD_LAYOUTS[format]?.base}${folder === '' ? '' : `/${folder}`}`
}
