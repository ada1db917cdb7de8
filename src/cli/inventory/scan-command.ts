import { setTimeout } from 'node:timers/promises'
import { Option } from 'commander'
import type { PolicyScope } from '../../access/policy-scope.js'
import type { MarketplaceClient } from '../../client/marketplace-client.js'
import { typedPolicyScope } from '../../client/typed-policy.js'
import { hasReason, MarketplaceError } from '../../model/error.js'
import { OCI_PREFIX } from '../../model/image-name.js'
import { affectedName, type ImageStatus } from '../../model/inventory.js'
import { type AddCommand, example, type KeyOption, keyOption } from '../add-command.js'
import type { CommandContext } from '../command-context.js'
import { exitCodeOf, ToldInResult } from '../exit-code.js'
import { numberOption } from '../number-option.js'
import { asMarketplaceError } from '../output.js'
import { CHANGE_SECONDS_DEFAULT } from '../time-limit.js'
import { scanImage } from './scan-image.js'
import { findScanner, SCANNER_NAMES, type Scanner } from './scanners.js'

const EVERY_SECONDS_MAX = 86_400
/** A service tries an image again this long after its scan failed. */
const RETRY_MS = 3_600_000

interface ScanOptions extends KeyOption {
  readonly scanner?: Scanner
  readonly every?: string
  readonly dryRun?: true
}

/** `ggen-market scan [NAMESPACE]` */
export const scanCommand: AddCommand = (parent, context) => {
  parent
    .command('scan')
    .description(
      'Make an SBOM with syft or trivy for each image that lacks one, also for cached ones. It needs an admin, or a token from `token create NAME --service --scan`.',
    )
    .argument('[namespace]', 'Only the images of @NAMESPACE', '*')
    .addOption(
      new Option('--scanner <program>', 'The program to run (default: the first in the PATH)').choices(
        SCANNER_NAMES,
      ),
    )
    .option('--every <seconds>', 'Keep running, and look for new images at this interval')
    .option('--dry-run', 'Only list the images that lack an SBOM')
    .addOption(keyOption())
    .addHelpText('after', example('scan', 'scan @acme --scanner trivy', 'scan --every 60'))
    .action((namespace, options, command) => scan(context(command), typedPolicyScope(namespace), options))
}

export function imageName({ repository, digest, tags }: ImageStatus): string {
  return affectedName({ package: OCI_PREFIX + repository, version: digest, tags })
}

async function scan(context: CommandContext, scope: PolicyScope, options: ScanOptions): Promise<void> {
  const { output } = context
  if (options.dryRun) {
    const { images, total } = await context.withCluster(({ inventory }) => inventory.images(scope))
    return output.result({ images, total }, [
      ...images.map(imageName),
      `${images.length} of ${total} images need a scan`,
    ])
  }
  const everySeconds = numberOption(options.every, '--every', EVERY_SECONDS_MAX, 0)
  const scanner = await findScanner(options.scanner ? [options.scanner] : SCANNER_NAMES, context.shell.env)
  const rounds = new ScanRounds(context, scope, scanner, options.key)
  if (everySeconds > 0) return rounds.repeat(everySeconds * 1000)
  const { scanned, failed, total } = await rounds.once()
  const failures = failed.map(({ image, error }) => ({ ...image, message: error.message }))
  output.result({ scanned, failed: failures, total }, [
    `${scanned.length} scanned, ${failed.length} failed, of ${total} images`,
  ])
  if (failed[0] !== undefined) throw new ToldInResult(exitCodeOf(failed[0].error))
}

class ScanRounds {
  /** When the scan of an image may be tried again. */
  readonly #retryAtMs = new Map<string, number>()

  constructor(
    private readonly context: CommandContext,
    private readonly scope: PolicyScope,
    private readonly scanner: Scanner,
    private readonly key: string | undefined,
  ) {}

  /** Goes on while the registry is down. It ends if its token does. */
  async repeat(everyMs: number): Promise<void> {
    for (;;) {
      await this.once().catch((error: unknown) => {
        if (hasReason(error, 'KEY_REVOKED', 'CALLER_UNKNOWN', 'KEY_NOT_FOUND')) throw error
        this.context.output.note(`could not look for images: ${asMarketplaceError(error).message}`)
      })
      await setTimeout(everyMs)
    }
  }

  async once() {
    const { context, scanner } = this
    const { signer } = await context.signingKey(this.key, { make: false })
    return context.withCluster(async (client) => {
      await checkRightToScan(client)
      const { images, total } = await client.inventory.images(this.scope)
      const scanned: ImageStatus[] = []
      const failed: { readonly image: ImageStatus; readonly error: MarketplaceError }[] = []
      for (const image of images) {
        const key = `${image.repository}@${image.digest}`
        if ((this.#retryAtMs.get(key) ?? 0) > Date.now()) continue
        try {
          await scanImage({ client, signer, scanner, env: context.shell.env }, image)
          scanned.push(image)
          context.output.note(`scanned ${imageName(image)}`)
        } catch (thrown) {
          const error = asMarketplaceError(thrown)
          if (error.code !== 'UNAVAILABLE') this.#retryAtMs.set(key, Date.now() + RETRY_MS)
          failed.push({ image, error })
          context.output.note(`could not scan ${imageName(image)}: ${error.message}`)
        }
      }
      return { scanned, failed, total }
    }, CHANGE_SECONDS_DEFAULT)
  }
}

/** The SBOMs of anybody else would not count, so each round would make them again. @throws NOT_ALLOWED */
async function checkRightToScan({ access }: MarketplaceClient): Promise<void> {
  const { claimed, roles, token } = await access.whoAmI()
  const isAdmin = token === undefined && roles.some(({ role }) => role === 'admin')
  if (!claimed || isAdmin || token?.abilities?.includes('scan')) return
  throw new MarketplaceError({
    reason: 'NOT_ALLOWED',
    message: 'you do not have the right to scan',
    help: 'an admin can make a token that has it: ggen-market token create scanner --service --scan',
  })
}
