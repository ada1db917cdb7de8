// What each change does to the model. Like the model, it follows the manual and imports nothing from the source.
import {
  hidingLinkOf,
  isFree,
  type Mode,
  mayEnter,
  ownedScopeOf,
  prefixesOf,
  ROLES,
  type Role,
  type ScopedRole,
  validCredential,
  World,
} from './model.js'

export const ADMIN = 'ada'
export const ANONYMOUS = 'anonymous'
/** A key without an account. */
export const OUTSIDER = 'outsider'
export const TEAM = 'crew'
export const SERVICE = 'ci'

/** The key of an account has the name of that account. */
export type Change =
  | { readonly do: 'set mode'; readonly mode: Mode }
  | { readonly do: 'add account' | 'delete account' | 'join team' | 'leave team'; readonly account: string }
  | {
      readonly do: 'grant'
      readonly holder: string
      readonly role: Role
      readonly scope: string
      readonly hours?: number | undefined
    }
  | { readonly do: 'withdraw'; readonly holder: string; readonly scope: string }
  | {
      readonly do: 'create token'
      readonly token: string
      readonly account: string
      readonly limits: readonly ScopedRole[]
      readonly hours: number
    }
  | { readonly do: 'revoke'; readonly credential: string }
  | { readonly do: 'restrict' | 'unrestrict'; readonly scope: string }
  | { readonly do: 'link' | 'unlink' | 'extend link'; readonly namespace: string; readonly prefix: string }
  | { readonly do: 'wait an hour' }

/** Returns a registry that was just claimed, and has one empty team. */
export function newWorld(): World {
  const world = new World()
  world.credentials.set(OUTSIDER, { madeAtStep: 0, untilHour: Infinity, isRevoked: false })
  world.teams.set(TEAM, new Set())
  applyChange(world, { do: 'add account', account: ADMIN })
  applyChange(world, { do: 'grant', holder: ADMIN, role: 'admin', scope: '*' })
  return world
}

/** Whether the registry must accept a change. Histories leave out the others. */
export function isPossible(world: World, change: Change): boolean {
  switch (change.do) {
    case 'set mode':
      return change.mode !== world.mode
    case 'add account':
      return !world.credentials.has(change.account)
    case 'delete account':
    case 'join team':
      return world.accounts.has(change.account)
    case 'leave team':
      return world.accounts.has(change.account) && world.teams.get(TEAM)?.has(change.account) === true
    case 'grant':
      return change.holder === TEAM || world.accounts.has(change.holder)
    case 'withdraw':
      return world.grants.some(({ holder, scope }) => holder === change.holder && scope === change.scope)
    case 'create token':
      if (change.account === SERVICE) return true
      return validCredential(world, change.account) !== undefined && mayEnter(world, change.account)
    case 'revoke':
      return validCredential(world, change.credential) !== undefined
    case 'restrict':
      return !world.restricted.has(change.scope)
    case 'unrestrict':
      return world.restricted.has(change.scope)
    case 'link':
      return world.links.get(change.prefix)?.namespace === undefined
    case 'unlink':
    case 'extend link':
      return world.links.get(change.prefix)?.namespace === change.namespace
    case 'wait an hour':
      return true
  }
}

export function applyChange(world: World, change: Change): void {
  const madeAtStep = ++world.step
  switch (change.do) {
    case 'set mode':
      world.mode = change.mode
      return
    case 'add account':
      world.accounts.add(change.account)
      world.credentials.set(change.account, {
        account: change.account,
        madeAtStep,
        untilHour: Infinity,
        isRevoked: false,
      })
      return
    case 'delete account':
      world.accounts.delete(change.account)
      world.grants = world.grants.filter(({ holder }) => holder !== change.account)
      for (const credential of world.credentials.values())
        if (credential.account === change.account) credential.isRevoked = true
      return
    case 'join team':
      world.teams.get(TEAM)?.add(change.account)
      return
    case 'leave team':
      world.teams.get(TEAM)?.delete(change.account)
      return
    case 'grant': {
      const { holder, role, scope, hours = Infinity } = change
      applyChange(world, { do: 'withdraw', holder, scope })
      world.grants.push({ holder, role, scope, untilHour: world.hour + hours })
      return
    }
    case 'withdraw':
      world.grants = world.grants.filter(
        ({ holder, scope }) => holder !== change.holder || scope !== change.scope,
      )
      return
    case 'create token': {
      const { token, account, limits, hours } = change
      world.credentials.set(token, {
        account,
        limits,
        madeAtStep,
        untilHour: world.hour + hours,
        isRevoked: false,
      })
      if (account === SERVICE) grantToService(world, limits)
      return
    }
    case 'revoke': {
      const credential = world.credentials.get(change.credential)
      if (credential !== undefined) credential.isRevoked = true
      return
    }
    case 'restrict':
      world.restricted.add(change.scope)
      return
    case 'unrestrict':
      world.restricted.delete(change.scope)
      return
    case 'link':
      moveLink(world, change.prefix, change.namespace)
      return
    case 'unlink':
      moveLink(world, change.prefix, undefined)
      return
    case 'extend link':
      world.links.set(change.prefix, { namespace: change.namespace, tokensFromStep: 0 })
      return
    case 'wait an hour':
      world.hour++
      return
  }
}

/** A service token replaces no lasting role by a lower one. */
function grantToService(world: World, limits: readonly ScopedRole[]): void {
  world.accounts.add(SERVICE)
  for (const { role, scope } of limits) {
    const held = world.grants.find((grant) => grant.holder === SERVICE && grant.scope === scope)
    const isEnough = held?.untilHour === Infinity && ROLES.indexOf(held.role) >= ROLES.indexOf(role)
    if (!isEnough && held?.role !== 'admin') applyChange(world, { do: 'grant', holder: SERVICE, role, scope })
  }
}

/** A prefix that leaves a restricted namespace stays restricted by itself. */
function moveLink(world: World, prefix: string, namespace: string | undefined): void {
  const hidingLink = hidingLinkOf(world, prefix)
  if (hidingLink !== undefined && world.links.get(hidingLink)?.namespace !== namespace)
    world.restricted.add(prefix)
  world.links.delete(prefix)
  const isInsideLink = prefixesOf(prefix).some((each) => world.links.has(each))
  if (namespace !== undefined || isInsideLink)
    world.links.set(prefix, { namespace, tokensFromStep: world.step })
}

/** Notes a publish that was allowed. */
export function applyPublish(world: World, caller: string, name: string): void {
  if (isFree(world, name)) world.owners.set(ownedScopeOf(name), caller)
  world.packages.add(name)
}
