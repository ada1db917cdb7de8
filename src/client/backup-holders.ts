import type { ShownAccount, ShownAccountKey } from './calls/access-answers.js'

/** An account, or one of its tokens, that can take backups. */
export interface BackupHolder {
  readonly account: string
  readonly token?: Pick<ShownAccountKey, 'keyId' | 'lastUsedMs' | 'lastDoor'> & { readonly label: string }
  readonly why: 'admin' | 'allowed' | 'inherited'
}

/** Lists an account and its tokens, as far as they can take backups. */
export function backupHoldersIn(account: ShownAccount, nowMs: number): BackupHolder[] {
  const { name, backup, roles, teamRoles, keys } = account
  if (backup === undefined) return []
  const isAdmin = [...roles, ...teamRoles].some(({ role }) => role === 'admin')
  const tokens = keys.flatMap(({ keyId, token, backup, untilMs, lastUsedMs, lastDoor }) => {
    if (token === undefined || backup === undefined || (untilMs !== undefined && untilMs <= nowMs)) return []
    const why = backup === 'granted' ? ('allowed' as const) : backup
    return { account: name, token: { keyId, label: token.label, lastUsedMs, lastDoor }, why }
  })
  return [{ account: name, why: backup === 'inherited' ? backup : isAdmin ? 'admin' : 'allowed' }, ...tokens]
}
