import { ACCESS_MODES } from '../../access/mode.js'
import { ROLES } from '../../access/role.js'
import type { ShownRole } from '../../client/calls/access-answers.js'
import { defined } from '../../model/assert.js'
import { versionIn } from '../rest/package-path.js'
import { formatTime } from '../rest/package-shape.js'
import { REST_ROUTES } from '../rest/rest-routes.js'
import type { Reading, ReadingRoute } from '../rest/route.js'
import { choice, count, flag, list, object, optional, type Schema, text, time } from '../rest/schema.js'

/** Returns what an operation of REST reads. */
export function restReading(operation: string): Reading<unknown> {
  const route = REST_ROUTES.find((each) => each.operation === operation)
  return defined(route, `the operation ${operation}`) as ReadingRoute<unknown>
}

/** `getPackage` reads the same, but explains mistakes in its address, and here is none. */
export const packageReading = restReading('getPackageWithoutNamespace')

/** Returns the reading itself. Its body has to fit the answer. */
function reading<Body>(given: Omit<Reading<Body>, 'query'>): Reading<Body> {
  return { ...given, query: {} }
}

const memberShape = object('Member', 'A node of the cluster.', {
  id: text('Its name, which never changes.'),
  address: optional(text('At which clients reach it, if that is known.')),
  voter: flag('Whether it votes. A learner only receives the log.'),
  reachable: flag('Whether it answered now. If it did not, the next fields are absent.'),
  role: optional(choice('What it does.', ['leader', 'follower', 'candidate', 'learner', 'unknown'])),
  term: optional(count('The term of leadership that it is in.')),
  appliedIndex: optional(count('Log index of its state.')),
  entriesBehind: optional(count('Committed entries of the log that its state lacks.')),
  archivesMissing: optional(count('Archives and readmes that it still has to fetch.')),
  fault: optional(text('Why it has stopped taking part, if it has.')),
})

/** The nodes, for all who may read the registry. */
export const clusterReading = reading({
  operation: 'getCluster',
  summary: 'Get the nodes of the cluster, and how far each one is.',
  answer: object('Cluster', 'The nodes that hold the registry.', {
    id: text('Its name, which never changes.'),
    leader: optional(text('The member that leads. Absent while there is none.')),
    commitIndex: count('Highest log index that a majority has.'),
    members: list('In the order of the configuration.', memberShape),
  }),
  async read({ caller: { client } }) {
    // Only the lag needs the right to read, so it comes first: an anonymous caller gets the same refusal as everywhere.
    const { index, historyId, leader, commitIndex, members: lags } = await client.replicationLag()
    const { clusterId, nodes } = await client.clusterStatus()
    const members = nodes.map(({ id, address, voter, reachable, role, term, appliedIndex, fault }) => {
      const lag = lags.find((each) => each.id === id)
      return {
        id,
        address,
        voter,
        reachable,
        role,
        term,
        appliedIndex,
        fault,
        entriesBehind: lag?.reachable ? lag.entriesBehind : undefined,
        archivesMissing: lag?.reachable ? lag.blobsMissing : undefined,
      }
    })
    return { index, historyId, body: { id: clusterId, leader, commitIndex, members } }
  },
})

const SCOPE = '`acme/web`, `acme/` for a namespace, or `*` for the whole registry.'

export const callerReading = reading({
  operation: 'getCaller',
  summary: 'Get who sends this request, as the registry sees it.',
  answer: object('Caller', 'Who sends this request.', {
    account: optional(text('Name of the account. Absent if the key belongs to none.')),
    keyId: optional(text('Names the key of the token. Absent without a token.')),
    keyUntil: optional(time('When the key expires. Absent if it does not.')),
    roles: list(
      'What the account may do.',
      object('GrantedRole', 'A role of an account.', {
        role: choice('The role. Each one includes those before it.', ROLES),
        scope: text(SCOPE),
        until: optional(time('When it expires. Absent if it does not.')),
      }),
    ),
    token: optional(
      object('Token', 'What the token of this request is limited to.', {
        role: text('The most that it may do.'),
        scope: text(SCOPE),
        label: text('What it was called when it was made.'),
      }),
    ),
    mode: choice('Who may read and publish in this registry.', ACCESS_MODES),
    claimed: flag('Whether the registry has an admin. Until then, everybody may do everything.'),
  }),
  async read({ caller: { client } }) {
    const me = await client.access.whoAmI()
    const { index, historyId, account, keyId, keyUntilMs, roles, token, mode, claimed } = me
    const shown = { account, keyId, keyUntil: instant(keyUntilMs), roles: roles.map(formatRole) }
    return { index, historyId, body: { ...shown, token, mode, claimed } }
  },
})

export const readmeReading = reading({
  operation: 'getReadmeText',
  summary: 'The readme as its author wrote it, in Markdown. Null if there is none.',
  answer: optional(text('Markdown.')) as Schema<string | undefined>,
  async read({ caller, path, demand }) {
    const { index, historyId, readme } = await caller.client.get(versionIn(path), { ...demand, readme: true })
    return { index, historyId, body: readme && Buffer.from(readme).toString() }
  },
})

function formatRole({ role, scope, untilMs }: ShownRole) {
  return { role, scope, until: instant(untilMs) }
}

function instant(ms: number | undefined): string | undefined {
  return ms === undefined ? undefined : formatTime(ms)
}
