import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { onTestFinished } from 'vitest'
import { ADMIN_LOGIN, ManagerMock } from '../moving/manager-mock.js'
import type { Product } from '../moving/old-repository.js'
import { AdminSite } from './admin-site.js'

/** Starts a registry, and the mock of another one to import from. Both end with the test. */
export async function started(product: Product = 'nexus') {
  const site = await AdminSite.start()
  const old = await new ManagerMock(product).start()
  onTestFinished(async () => {
    old[Symbol.dispose]()
    await site[Symbol.asyncDispose]()
  })
  writeFileSync(join(site.work, 'admin.txt'), ADMIN_LOGIN)
  const line = `import ${product} ${old.url} --token-file admin.txt --url ${site.gateway.publicUrl}`
  const move = (flags = '--yes', json = true) => site.run(`${line} ${flags}`, { json })
  /** Saves the plan, lets `edit` change it, and follows it. */
  const moveEdited = async (edit: (plan: ReturnType<typeof JSON.parse>) => void) => {
    await move('--save-plan plan.json')
    const plan = JSON.parse(readFileSync(join(site.work, 'plan.json'), 'utf8'))
    edit(plan)
    writeFileSync(join(site.work, 'plan.json'), JSON.stringify(plan))
    return move('--plan plan.json')
  }
  const tokenOf = async (flags: string) => `Bearer ${(await site.command(`token create ${flags}`)).token}`
  return { site, old, move, moveEdited, tokenOf }
}
