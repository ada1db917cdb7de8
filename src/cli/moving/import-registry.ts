import { findHiding, hidingWarnings } from '../../client/hidden-names.js'
import type { ProtocolFlags } from '../../client/typed-upstream.js'
import { flaggedFormat } from '../../client/typed-upstream.js'
import { counted } from '../../model/count.js'
import { MarketplaceError } from '../../model/error.js'
import type { PackageManager } from '../../model/format.js'
import { Semaphore } from '../../runtime/semaphore.js'
import { type AddCommand, dryRunOption, example, keyOption } from '../add-command.js'
import type { CommandContext } from '../command-context.js'
import { EXIT, exitCodeOf, ToldInResult } from '../exit-code.js'
import { formatOption } from '../format-option.js'
import { CONCURRENCY_DEFAULT, concurrencyOf } from '../packages/import.js'
import { importedLines } from '../packages/imported-lines.js'
import { startProgress } from '../progress.js'
import { type Difference, differenceLines } from './difference.js'
import { type LeftBehind, leftBehindLine } from './left-behind.js'
import { Maintainers, readRenamed } from './maintainers.js'
import { comparePackage, movePackage } from './move-package.js'
import { type ImageDifference, moveRepository } from './move-repository.js'
import { refusePublicNames } from './public-mirror.js'
import { shortened } from './shortened.js'
import { type Refused, readable, type Source } from './source.js'
import { openOciSource, openSource, SOURCE_FORMATS, type SourceOptions } from './source-address.js'

interface ImportRegistryOptions extends SourceOptions, ProtocolFlags {
  readonly key?: string
  readonly packages?: string
  readonly owner?: readonly string[]
  readonly check?: boolean
  readonly concurrency?: string
}

const IMPORT_FORMATS = [...SOURCE_FORMATS, 'oci'] as const

/** `ggen-market import registry URL` */
export const importRegistryCommand: AddCommand = (parent, context) => {
  parent
    .command('registry')
    .summary('Move packages or images in from another registry')
    .description(
      [
        'Move packages in from another registry: archives, tags, times, deprecations, yanks and owners.',
        'With --format oci, it moves images and charts, with their tags and referrers.',
        '',
        'Archives keep their bytes, so lock files stay valid. Run it again to continue, or to fetch what is new.',
        'It adds what is missing here, and takes nothing away. At the end it compares both registries.',
      ].join('\n'),
    )
    .argument(
      '<url>',
      'Address that its tools use, for cargo with sparse+ before it. A Maven repository can be a folder',
    )
    .argument('[names...]', 'Packages to move (default: all that the registry lists)')
    .addOption(keyOption())
    .option('--packages <file>', 'Read names of packages from a file, one a line; - for standard input')
    .option('--check', 'Only compare both registries, and change nothing')
    .addOption(dryRunOption('check'))
    .addOption(formatOption(IMPORT_FORMATS))
    .option('--cargo', 'The same as --format cargo')
    .option('--pypi', 'The same as --format pypi')
    .option('--oci', 'The same as --format oci')
    .option(
      '--token-file <file>',
      'Token for the other registry (default: GGEN_MARKET_SOURCE_TOKEN, or your .npmrc). Except for npm and cargo, also USER:PASSWORD',
    )
    .option(
      '--owner <name=account>',
      'Account here of a maintainer there, if their names differ. Can be repeated',
      (value: string, all: readonly string[] = []) => [...all, value],
    )
    .option('--concurrency <n>', `Archives fetched in parallel (default: ${CONCURRENCY_DEFAULT})`)
    .addHelpText(
      'after',
      `${example(
        'import registry https://npm.example.org --check',
        'import registry https://npm.example.org @acme/web --owner jane.doe=jane',
        'import registry sparse+https://crates.example.org/index/ --token-file token.txt',
        'import registry https://pypi.example.org/simple/ --format pypi',
        'import registry https://nexus.example.org/repository/releases --format maven',
        'import registry https://images.example.org acme/web --format oci',
      )}\n\nThe exit code is 0 if everything that the other registry has is here.`,
    )
    .action((url, names, _, command) => {
      const options = command.optsWithGlobals()
      const format = flaggedFormat(options, IMPORT_FORMATS)
      return format === 'oci'
        ? importImages(context(command), url, names, options)
        : importRegistry(context(command), url, names, options, format)
    })
}

async function importRegistry(
  context: CommandContext,
  url: string,
  named: readonly string[],
  options: ImportRegistryOptions,
  format: PackageManager | undefined,
): Promise<void> {
  const { output } = context
  const concurrency = concurrencyOf(options.concurrency)
  const renamed = readRenamed(options.owner ?? [])
  const source = await openSource(context.shell, url, options, format)
  using _server = source.server
  const names = (await givenNames(context, named, options.packages)) ?? (await listedNames(context, source))
  const report = new Report()
  const { index, owners, hiding } = await context.withClient(async (client) => {
    const parts = { client, source, onRefused: (refused: Refused) => report.refuse(refused) }
    // A name that is refused is reported later.
    const hiding = await findHiding(
      client,
      readable(
        names,
        (name) => source.refOf(name),
        () => {},
      ),
    )
    if (!output.json) for (const each of hidingWarnings(hiding)) output.note(`warning: ${each}`)
    let maintainers: Maintainers | undefined
    if (options.check !== true) {
      const { signer } = await context.signingKey(options.key, { make: true })
      maintainers = await Maintainers.open({ client, signer }, renamed, context.hasCluster)
      const slots = new Semaphore(concurrency)
      const onPublished = () => report.published++
      const move = { ...parts, signer, maintainers, slots, onPublished }
      await forEach(context, 'importing', names, concurrency, (name) => movePackage(move, name))
    }
    const onLeftBehind = (left: LeftBehind) => report.leftBehind.push(left)
    const onSkipped = (versions: number) => {
      report.skipped += versions
    }
    await forEach(context, 'comparing', names, concurrency, async (name) => {
      report.add(await comparePackage({ ...parts, onLeftBehind, onSkipped }, name))
    })
    return { index: client.written.index, owners: maintainers, hiding }
  })
  const refused = report.refused.map(shownRefusal)
  const { published, skipped, differences, leftBehind } = report
  const missingOwners = owners?.missing ?? []
  output.result(
    {
      packages: names.length,
      ...(options.check !== true && { published, newOwners: owners?.given ?? [], missingOwners, index }),
      ...(skipped > 0 && { skipped }),
      refused,
      differences,
      leftBehind,
      hides: hiding.map(({ name, upstream, isCached }) => ({ package: name, upstream, isCached })),
    },
    [
      ...shortened(report.refused.map(refusalLine)),
      ...shortened(differenceLines(report.told)),
      ...shortened(leftBehind.map(leftBehindLine)),
      ...(skipped > 0 ? [`skipped ${counted(skipped, 'version')} purged or unpublished here`] : []),
      ...missingOwners.map(
        ({ name, packages, command }) =>
          `${name} has no account here, and maintained ${packages.length === 1 ? packages[0] : `${packages.length} packages`}: ${command}`,
      ),
      `${counted(names.length, 'package')}: ${options.check === true ? '' : `${counted(published, 'version')} published, `}${refused.length} refused, ${counted(differences.length, 'difference')}`,
    ],
  )
  const [first] = report.refused
  if (first !== undefined) throw new ToldInResult(exitCodeOf(first.error))
  if (differences.some(({ there }) => there !== undefined)) throw new ToldInResult(EXIT.conflict)
}

async function importImages(
  context: CommandContext,
  url: string,
  named: readonly string[],
  options: ImportRegistryOptions,
): Promise<void> {
  const concurrency = concurrencyOf(options.concurrency)
  const isCheck = options.check === true
  if (options.owner !== undefined)
    throw new MarketplaceError({
      reason: 'INVALID_ARGUMENT',
      field: '--owner',
      message: 'images have no maintainers to import',
      help: 'leave out --owner, and give roles for the namespace',
    })
  using source = await openOciSource(context.shell, url, options)
  const given = await givenNames(context, named, options.packages)
  const names = given ?? (await source.list())
  const signer = isCheck ? undefined : (await context.signingKey(options.key, { make: true })).signer
  const refused: Refused[] = []
  const differences: ImageDifference[] = []
  let published = 0
  let skipped = 0
  const index = await context.withClient(async (client) => {
    const move = {
      client,
      source,
      isFromCatalog: given === undefined,
      signer,
      slots: new Semaphore(concurrency),
      holders: new Map(),
      onPublished: () => published++,
      onSkipped: () => skipped++,
      onRefused: (each: Refused) => refused.push(each),
      onDifference: (each: ImageDifference) => differences.push(each),
    }
    await forEach(context, isCheck ? 'comparing' : 'importing', names, concurrency, (name) =>
      moveRepository(move, name),
    )
    return client.written.index
  })
  for (const list of [refused, differences])
    list.sort((one, other) => names.indexOf(one.package) - names.indexOf(other.package))
  const lineOf = ({ package: name, tag, there, here }: ImageDifference) =>
    here === undefined
      ? `${name}${tag === undefined ? `@${there}` : `:${tag}`} is missing here`
      : `${name}:${tag} is ${there} there, and ${here} here`
  context.output.result(
    {
      packages: names.length,
      ...(!isCheck && { published, index }),
      ...(skipped > 0 && { skipped }),
      refused: refused.map(shownRefusal),
      differences,
    },
    [
      ...shortened(refused.map(refusalLine)),
      ...shortened(differences.map(lineOf)),
      ...(skipped > 0 ? [`skipped ${counted(skipped, 'tag')} that cleanup has removed here`] : []),
      `${names.length} ${names.length === 1 ? 'repository' : 'repositories'}: ${isCheck ? '' : `${counted(published, 'manifest')} pushed, `}${refused.length} refused, ${counted(differences.length, 'difference')}`,
    ],
  )
  const [first] = refused
  if (first !== undefined) throw new ToldInResult(exitCodeOf(first.error))
  if (differences.length > 0) throw new ToldInResult(EXIT.conflict)
}

function shownRefusal({ error: { reason, message, help }, ...about }: Refused) {
  return { ...about, reason, message, help }
}

function refusalLine({ package: name, version, file, error: { message, help } }: Refused): string {
  return `refused ${file ?? (version === undefined ? name : `${name}@${version}`)}: ${message}; ${help}`
}

/** What came of an import. */
class Report {
  published = 0
  skipped = 0
  readonly differences: Difference[] = []
  readonly leftBehind: LeftBehind[] = []
  readonly #refused = new Map<string, Refused>()

  /** A later comparison meets the same refusals again. */
  refuse(refused: Refused): void {
    const key = `${refused.package}@${refused.file ?? refused.version ?? ''}`
    if (!this.#refused.has(key)) this.#refused.set(key, refused)
  }

  add(differences: readonly Difference[]): void {
    for (const each of differences) this.differences.push(each)
  }

  get refused(): readonly Refused[] {
    return [...this.#refused.values()]
  }

  /** The differences without versions whose refusal says why they are missing. */
  get told(): readonly Difference[] {
    const known = new Set(
      this.refused.flatMap((each) =>
        [each.version, each.file].map((part) => `${each.package}@${part ?? ''}`),
      ),
    )
    return this.differences.filter(
      (each) => !['version', 'file'].includes(each.what) || !known.has(`${each.package}@${each.there}`),
    )
  }
}

/** Undefined if the user names none. */
async function givenNames(
  context: CommandContext,
  named: readonly string[],
  file: string | undefined,
): Promise<readonly string[] | undefined> {
  const names = new Set(named)
  if (file !== undefined)
    for await (const lines of importedLines(context.shell, 'registry', file))
      for (const line of lines) if (line?.trim()) names.add(line.trim())
  if (names.size > 0) return [...names]
  if (file !== undefined)
    throw new MarketplaceError({
      reason: 'FILE_INVALID',
      field: '--packages',
      message: `${file === '-' ? 'standard input' : file} names no package`,
      help: 'write one name a line',
    })
  return undefined
}

async function listedNames(context: CommandContext, source: Source): Promise<readonly string[]> {
  const listed = await source.list()
  if (!listed.areOwn) refusePublicNames(source.server, source.manager, listed.names)
  context.output.note(`${counted(listed.names.length, 'package')} in ${source.server.base}`)
  if (!listed.areOwn)
    context.output.note(
      'the other registry does not say which packages are its own; if it passes on those of others, name yours. Copies here would hide the packages of an upstream',
    )
  return listed.names
}

async function forEach(
  { output }: CommandContext,
  label: string,
  names: readonly string[],
  concurrency: number,
  work: (name: string) => Promise<void>,
): Promise<void> {
  const progress = startProgress(output, label, names.length, 'packages')
  const waiting = names.values()
  let done = 0
  const worker = async () => {
    for (const name of waiting) {
      await work(name)
      progress.update(++done, name)
    }
  }
  try {
    await Promise.all(Array.from({ length: concurrency }, worker))
  } finally {
    progress.stop()
  }
}
