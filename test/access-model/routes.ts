// Gives each route of the gateway its probes, and says what the model expects of them.
import { METHOD_ACCESS, methodOfPath, type Need } from '../../src/access/method-access.js'
import type { RouteRule } from '../../src/gateway/edge/route-rule.js'
import { routeTable } from '../../src/gateway/edge/route-table.js'
import { FORMAT_IDS } from './formats.js'
import type { Probe } from './probe.js'
import { READ_PROBES } from './read-probes.js'
import { WRITE_PROBES } from './write-probes.js'

export interface RouteProbe extends Probe {
  /** The route and the variant. */
  readonly id: string
  readonly rule: RouteRule
  /** What the tables of the gateway and of the nodes ask of a caller. */
  readonly need: Need
  /** Whether its handler asks for more than the tables do. */
  readonly mayRefuseReaders: boolean
}

/** They are for accounts, owners, admins, or readers of all restricted scopes. */
const STRICTER_ROUTES =
  /^GET \/(admin|accounts|.*\/settings$|npm\/-\/(org|team|user)\/|.*\/tokens$)|\/ListLeaves$/
/** They only answer with the command to use instead, since a token administers nothing. */
export const ADVICE_ROUTES = /^(PUT|POST|DELETE) \/(npm\/-\/(org|team)\/|.*\/:name\/(owners|access))/

const NEED_OF_ROLE = { anyone: 'nothing', reader: 'read', token: 'key', publisher: 'publish' } as const

/** A route without a probe of its own is asked too. It must keep out whom its table keeps out, and name nothing that is hidden. */
function probesOf(route: string, rule: RouteRule): RouteProbe[] {
  const [, path = ''] = route.split(' ')
  const method = path.startsWith('/ggen.') ? methodOfPath(path) : undefined
  const need = method === undefined ? NEED_OF_ROLE[rule.role] : METHOD_ACCESS[method]
  const probes = [...READ_PROBES, ...WRITE_PROBES].filter((probe) => probe.route === (method ?? route))
  if (probes.length === 0) probes.push({ route, kind: 'enter', formats: FORMAT_IDS })
  return probes.map((probe) => ({
    ...probe,
    route,
    rule,
    need,
    mayRefuseReaders: STRICTER_ROUTES.test(route) || ADVICE_ROUTES.test(route),
    id: probe.variant === undefined ? route : `${route} (${probe.variant})`,
  }))
}

export const PROBES: readonly RouteProbe[] = [...routeTable()].flatMap(([route, rule]) =>
  probesOf(route, rule),
)
