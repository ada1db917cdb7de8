import type { TaggedRetentionRule } from '../../src/access/policy-retention.js'
import type { PolicyScope } from '../../src/access/policy-scope.js'
import { parsePolicyScope } from '../../src/access/policy-scope.js'
import { toUpstreamName } from '../../src/access/upstream/upstream.js'
import { NEVER, newPolicyOf, OFF } from '../../src/client/typed-policy.js'
import { conditionsOf } from '../../src/client/typed-retention.js'
import { type Form, flag, linesOf, option, sign, type Typed } from './form.js'

/** The fields of a retention rule that have a value. */
export const CONDITION_FIELDS = [
  'olderThan',
  'notDownloadedFor',
  'keepLast',
  'packages',
  'versions',
  'tags',
] as const

/** Returns options such as `{ keepLast: '5' }` as the command takes them. */
function flagsOf(options: Typed): string[] {
  return Object.entries(options).flatMap(([name, value]) =>
    option(
      name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`),
      value,
    ),
  )
}

/** An empty field ends its rule. Only admins have the field `signers`. */
function rulesIn({ licenses, names, require: required, minDependencyAge, signers }: Typed) {
  return {
    licenses: licenses || OFF,
    names: names || OFF,
    require: linesOf(required).join(',') || OFF,
    minDependencyAge: minDependencyAge || OFF,
    ...(signers && { signers }),
  }
}

function conditionsIn(typed: Typed): Typed {
  return Object.fromEntries(CONDITION_FIELDS.flatMap((name) => (typed[name] ? [[name, typed[name]]] : [])))
}

/** Reads the fields of a retention rule. @throws INVALID_ARGUMENT, INVALID_NAME */
export function retentionRuleIn(typed: Typed): TaggedRetentionRule {
  const options = { ...conditionsIn(typed), ...(typed.releases !== undefined && { releases: true as const }) }
  const scope = typed.namespace as PolicyScope
  return { rule: toUpstreamName(typed.rule ?? '', 'rule'), ...conditionsOf(options, scope) }
}

/** Rules for new versions, and retention. `namespace` is `/` for the packages without one, and `*` for all. */
export const POLICY_FORMS = {
  setPolicy: {
    commands: (typed) => [['policy', 'set', typed.namespace ?? '', ...flagsOf(rulesIn(typed))]],
    send: (typed, signing) =>
      signing.change({
        action: 'setPolicy',
        namespace: parsePolicyScope(typed.namespace ?? ''),
        ...newPolicyOf(rulesIn(typed)),
      }),
  },
  setRetentionRule: {
    commands: (typed) => [
      [
        'policy',
        'retention',
        typed.namespace ?? '',
        typed.rule ?? '',
        ...flagsOf(conditionsIn(typed)),
        ...flag('releases', typed.releases),
      ],
    ],
    send: (typed, signing) =>
      signing.change({
        action: 'setRetentionRule',
        namespace: parsePolicyScope(typed.namespace ?? ''),
        ...retentionRuleIn(typed),
      }),
  },
  /** The rule without a name is part of the other rules. */
  removeRetentionRule: {
    commands: ({ namespace = '', rule }) => [
      rule
        ? ['policy', 'remove', namespace, rule]
        : ['policy', 'set', namespace, '--purge-prereleases', NEVER],
    ],
    send: ({ namespace, rule }, signing) =>
      rule
        ? sign(signing, 'removeRetentionRule', { namespace, rule })
        : sign(signing, 'setPolicy', { namespace, purgePrereleasesDays: 0 }),
  },
} satisfies Record<string, Form>
