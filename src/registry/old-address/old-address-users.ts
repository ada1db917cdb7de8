import type { Downloader } from '../../model/inventory.js'
import type { StateView } from '../../state/state-view.js'
import { formatDay } from '../../state/statistics/download-days.js'
import { holderNameOf } from '../inventory/downloaders.js'

type User = Omit<Downloader, 'days'> & { readonly lastDay: string }

/** Returns who has used an old address, the latest first. Several keys can stand for one user. */
export function usersOf(view: StateView, path: string): User[] {
  const { book } = view.accessFacts()
  const users = new Map<string, User>()
  for (const { keyId, day } of view.upstreams.lastUsesOf(path)) {
    const user = holderNameOf(book, keyId)
    const name = Object.values(user).join(' ')
    if (!users.has(name)) users.set(name, { ...user, lastDay: formatDay(day) })
  }
  return [...users.values()]
}
