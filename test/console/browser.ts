import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { AxeBuilder } from '@axe-core/playwright'
import { type Browser, type BrowserContextOptions, chromium, type Page } from 'playwright-core'

const PLACES = ['/usr/bin/chromium', '/usr/bin/chromium-browser', '/usr/bin/google-chrome']

/** The browser of this machine. Without one, tests of pages are skipped; CI installs it. */
export const browserPath = process.env.CHROMIUM ?? PLACES.find((path) => existsSync(path))

export function openBrowser(): Promise<Browser> {
  return chromium.launch({
    ...(browserPath !== undefined && { executablePath: browserPath }),
    // Its sandbox does not start as root, as in containers. The pages are ours.
    chromiumSandbox: process.getuid?.() !== 0,
  })
}

/** A page that notes what must not happen: errors, and requests to other servers. */
export async function openPage(
  browser: Browser,
  url: string,
  options: BrowserContextOptions = {},
): Promise<{ readonly page: Page; readonly faults: string[] }> {
  const context = await browser.newContext(options)
  const page = await context.newPage()
  const faults: string[] = []
  const { origin } = new URL(url)
  page.on('request', (request) => {
    if (new URL(request.url()).origin !== origin) faults.push(`asked ${request.url()}`)
  })
  page.on('pageerror', (error) => faults.push(String(error)))
  page.on('console', (message) => {
    if (message.type() === 'error') faults.push(message.text())
  })
  await page.goto(url)
  return { page, faults }
}

/** What a page has that people with a disability would stumble over. */
export async function barriersOf(page: Page): Promise<string[]> {
  const { violations } = await new AxeBuilder({ page }).analyze()
  return violations.flatMap(({ id, nodes }) => nodes.map(({ target }) => `${id}: ${target.join(' ')}`))
}

/**
 * Returns what is wrong with a page: barriers, missing values, and content that is wider than a phone. With `SCREENSHOTS=FOLDER` in the environment, it also
 * saves pictures at 390 and 1,280 px, light and dark.
 */
export async function flawsOf(page: Page, name: string): Promise<string[]> {
  const size = page.viewportSize()
  const folder = process.env.SCREENSHOTS
  const flaws: string[] = []
  for (const [width, colorScheme] of [
    [390, 'dark'],
    [390, 'light'],
    [1280, 'dark'],
    [1280, 'light'],
  ] as const) {
    // One look covers each width and each set of colours.
    const isChecked = (width === 390) === (colorScheme === 'dark')
    if (!isChecked && folder === undefined) continue
    await page.setViewportSize({ width, height: 800 })
    await page.emulateMedia({ colorScheme })
    if (folder !== undefined)
      await page.screenshot({ path: join(folder, `${name}-${width}-${colorScheme}.png`), fullPage: true })
    if (!isChecked) continue
    const overPx = await page.evaluate<number>(
      'document.documentElement.scrollWidth - document.documentElement.clientWidth',
    )
    const found = [...(overPx > 0 ? [`${overPx} px too wide`] : []), ...(await barriersOf(page))]
    flaws.push(...found.map((flaw) => `${name} at ${width} px: ${flaw}`))
  }
  if (/\b(undefined|NaN|\[object Object\])/.test(await page.locator('body').innerText()))
    flaws.push(`${name} shows a missing value`)
  if (size !== null) await page.setViewportSize(size)
  return flaws
}
