import { randomBytes } from 'node:crypto'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { Browser, Page } from 'playwright-core'
import { readAccessChange } from '../../src/access/access-change.js'
import { MarketplaceBuilder } from '../../src/compose/marketplace-builder.js'
import type { GatewayOptions } from '../../src/gateway/gateway.js'
import type { Signer } from '../../src/interface/crypto-verifier.js'
import { bytesToHex } from '../../src/model/codec.js'
import { Ed25519Signer } from '../../src/trust/signer.js'
import { formatToken } from '../../src/trust/token-text.js'
import { newSigner } from '../integration/package-fixture.js'
import { TestCluster } from '../integration/test-cluster.js'
import { changes } from '../state/access.js'
import { openBrowser } from './browser.js'
import { ConsoleSite } from './console-site.js'

export type ClaimedSite = Awaited<ReturnType<typeof startClaimedSite>>

/** A private registry whose admin is ada, with its pages and a browser. Its team `web` publishes in `acme/`. */
export async function startClaimedSite(options: Partial<GatewayOptions> = {}) {
  const cluster = await TestCluster.start(1)
  const site = await ConsoleSite.start(cluster.endpoints, options)
  const browser: Browser = await openBrowser()
  const ada = newSigner()
  const clientOf = (signer: Signer) =>
    new MarketplaceBuilder().withCluster(cluster.endpoints).withIdentity(signer).build()
  const client = clientOf(ada)
  const secret = await readFile(join(cluster.node(0).config.dataFolder, 'claim-secret'), 'utf8')
  await client.access.change(ada, changes.claim('ada'), secret.trim())
  const change = async (action: string, given: object, signer: Signer = ada) => {
    await using own = clientOf(signer)
    await own.access.change(signer, readAccessChange(action, given))
  }
  await change('setAccessMode', { mode: 'private' })
  await change('createTeam', { name: 'web' })
  await change('grantRole', { name: 'web', role: 'publisher', scope: 'acme/' })
  /** Opens an address in a browser that has never been here. */
  const open = async (address: string): Promise<Page> => {
    const page = await (await browser.newContext()).newPage()
    await page.goto(new URL(address, site.url).href)
    return page
  }
  /** @param more terms of the invitation. Default: a reader in the team `web` */
  const invite = async (name: string, more: object = {}, inviter?: Signer) => {
    const seed = randomBytes(32)
    const { publicKey, keyId } = Ed25519Signer.fromSeed(seed)
    const until = new Date(Date.now() + 3_600_000).toISOString()
    const terms = { name, teams: ['web'], role: 'reader', scope: '*', until, ...more }
    await change('invite', { publicKey: bytesToHex(publicKey), ...terms }, inviter)
    return { link: `${site.url}/account#invitation=${formatToken(seed)}`, keyId }
  }
  return {
    url: site.url,
    cluster,
    ada,
    client,
    change,
    open,
    invite,
    /** Returns the browser of a new account, whose key can sign. */
    async join(name: string, more: object = {}): Promise<Page> {
      const page = await open((await invite(name, more)).link)
      await press(page, 'Accept')
      await page.getByRole('heading', { name: `Welcome, ${name}` }).waitFor()
      return page
    },
    async closePages(): Promise<void> {
      for (const context of browser.contexts()) await context.close()
    },
    async [Symbol.asyncDispose](): Promise<void> {
      await browser.close()
      await client.close()
      await site[Symbol.asyncDispose]()
      await cluster[Symbol.asyncDispose]()
    },
  }
}

export function press(page: Page, name: string): Promise<void> {
  return page.getByRole('button', { name, exact: true }).click()
}

/** Waits for a refusal, and returns its text. */
export function refusalOn(page: Page): Promise<string> {
  return page.locator('[role=alert]:not(:empty)').innerText()
}

/** Makes a token on the page of the reader's account. */
export async function makeToken(page: Page): Promise<string> {
  await page.getByRole('link', { name: 'Your account' }).click()
  await page.getByText('Create a token').click()
  await page.getByLabel('Label').fill('laptop')
  await page.locator('details[open] [name=role]').selectOption('publisher')
  await press(page, 'Create')
  await page.getByText('Nobody can show it again').waitFor()
  return page.locator('#made .command code').innerText()
}
