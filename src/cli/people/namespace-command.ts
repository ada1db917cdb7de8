import type { Command } from 'commander'
import { linkAround, linksOf, prefixTaken } from '../../access/people/namespace-links.js'
import { extensionChanges } from '../../client/link-extension.js'
import {
  affectsOthers,
  changesOf,
  type LinkPlan,
  planLinks,
  usualPrefixes,
} from '../../client/namespace-plan.js'
import { hasReason, MarketplaceError } from '../../model/error.js'
import { type Namespace, toNamespace } from '../../model/package-id.js'
import { looksLikePrefix, toNamespaceOrPrefix, wordsInPrefix } from '../../model/prefix-scope.js'
import { quoted } from '../../model/quoted.js'
import { bareNamespace, withStar } from '../../model/typed-namespace.js'
import { confirmDefaults } from '../access/confirm-defaults.js'
import { type AddCommand, example } from '../add-command.js'
import type { CommandContext } from '../command-context.js'
import { earlierLines, effectLines, notExtendedLine } from './link-effects.js'

interface LinkOptions {
  readonly dryRun?: true
  readonly yes?: true
  readonly extend?: true
}

const NAME = 'The namespace, such as acme'
const PREFIX = "such as 'pypi:acme-*', 'cargo:acme-*' or file:acme/"

/** `ggen-market namespace` */
export const namespaceCommand: AddCommand = (parent, context) => {
  const namespace = parent
    .command('namespace')
    .description(
      'Give a team its names in every format. A role, token, restriction, rule, quota or webhook for the namespace covers them all.',
    )
  const createCommand = namespace
    .command('create')
    .summary('Reserve the names of a team in every format')
    .description(
      `Reserve @NAME/* and oci:NAME/*, and link and reserve ${usualPrefixes('NAME' as Namespace).join(', ')}. It asks first if that touches existing roles or packages.`,
    )
    .argument('<name>', NAME)
    .argument('[prefixes...]', 'More prefixes to link, such as your Maven group and your Go path')
  withLinkOptions(createCommand)
    .addHelpText(
      'after',
      example(
        "namespace create acme 'maven:com.acme.*' 'go:example.com/acme/*'",
        'access grant developers publisher @acme',
      ),
    )
    .action((name, prefixes, options, command) => create(context(command), name, prefixes, options))
  const linkCommand = namespace
    .command('link')
    .description('Link and reserve more prefixes')
    .argument('<name>', NAME)
    .argument('<prefixes...>', `Beginnings of names, ${PREFIX}`)
  withLinkOptions(linkCommand)
    .addHelpText('after', example("namespace link acme 'pypi:shop-*'"))
    .action((name, prefixes, options, command) =>
      link(context(command), parseNamespace(name), prefixes.map(parsePrefix), options),
    )
  namespace
    .command('unlink')
    .description('Take a prefix out of a namespace. Its packages, reservation and restriction stay.')
    .argument('<name>', NAME)
    .argument('<prefix>', `A linked prefix, ${PREFIX}`)
    .option('--yes', 'Do not ask if the default retention of the registry takes over')
    .addHelpText('after', example("namespace unlink acme 'pypi:shop-*'"))
    .action((name, prefix, { yes }, command) => unlink(context(command), name, prefix, yes))
  namespace
    .command('list')
    .description('List the namespaces that have linked prefixes')
    .addHelpText('after', example('namespace list'))
    .action((_, command) => list(context(command)))
}

function withLinkOptions(command: Command): Command {
  return command
    .option('--dry-run', 'Show what would happen, and change nothing')
    .option('--yes', 'Do not ask')
    .option(
      '--extend',
      'Let earlier tokens, CI jobs and retention rules cover the prefixes, as a yes to the question does',
    )
}

async function create(
  context: CommandContext,
  name: string,
  further: readonly string[],
  options: LinkOptions,
): Promise<void> {
  const namespace = parseNamespace(name)
  await link(context, namespace, [...usualPrefixes(namespace), ...further.map(parsePrefix)], options)
  if (options.dryRun || context.output.json) return
  context.output.note(
    `to let an account or team publish them: ggen-market access grant NAME publisher @${namespace}`,
  )
}

async function link(
  context: CommandContext,
  namespace: Namespace,
  given: readonly Namespace[],
  options: LinkOptions,
): Promise<void> {
  const { output } = context
  const { links } = await context.withCluster(({ people }) => people.settings())
  const wanted = [...new Set(given)]
  // `a_b` and `a-b` are two namespaces, but in most formats they have the same prefix.
  const taken = links.find(
    (each) => wanted.includes(each.prefix) && (each.namespace ?? namespace) !== namespace,
  )
  if (taken !== undefined) throw prefixTaken(taken)

  const plan = await context.withCluster((client) => planLinks(client, namespace, wanted))
  const effects = [...effectLines(plan), ...earlierLines(plan)]
  if (options.dryRun)
    return output.result({ ...plan, dryRun: true }, [
      `dry run: would give @${namespace} ${wanted.join(', ')}`,
      ...effects,
    ])
  if (!output.json) for (const line of effects) output.note(line)
  const extensions = extensionChanges(namespace, plan.earlier)
  // With `--json`, nobody has seen the list, so an answer extends nothing.
  const asksToExtend = extensions.length > 0 && !output.json
  const isConfirmed = !options.yes && (await confirm(context, plan, asksToExtend))
  const extended = extensions.length > 0 && (options.extend === true || (asksToExtend && isConfirmed))

  const changes = changesOf(plan)
  for (const change of changes) await context.changeAccess(change)
  if (extended) for (const change of extensions) await context.changeAccess(change).catch(linkedOnly)
  const prefixes = new Set([...linksOf({ links }, namespace).map(({ prefix }) => prefix), ...wanted])
  output.result({ ...plan, changed: extended || changes.length > 0, extended }, [
    namesLine(namespace, [...prefixes]),
  ])
  if (asksToExtend)
    output.note(extended ? 'what was made before covers the new names too' : notExtendedLine(plan))
}

/** Returns whether a person has agreed. A link that touches no role and no package also goes on where nobody can be asked. @throws CANCELLED */
async function confirm(context: CommandContext, plan: LinkPlan, asksToExtend: boolean): Promise<boolean> {
  if (!asksToExtend && !affectsOthers(plan)) return false
  const answer = await context.confirm(asksToExtend ? 'Link, and extend these to the new names?' : 'Go on?')
  if (answer === true) return true
  if (answer === undefined && !affectsOthers(plan)) return false
  throw new MarketplaceError({
    reason: 'CANCELLED',
    message: 'nothing was linked or reserved',
    help: `use --yes to do it without a question${asksToExtend ? '. That extends nothing, unless you add --extend' : ''}`,
  })
}

/** During an upgrade, the cluster can link, but not yet extend. */
function linkedOnly(error: unknown): never {
  if (!hasReason(error, 'MEMBERS_OUTDATED')) throw error
  throw new MarketplaceError({
    reason: 'MEMBERS_OUTDATED',
    message: `the prefixes are linked, but nothing was extended: ${error.message}`,
    help: 'run this command again after the upgrade',
    cause: error,
  })
}

async function unlink(
  context: CommandContext,
  name: string,
  text: string,
  yes: true | undefined,
): Promise<void> {
  const [namespace, prefix] = [parseNamespace(name), parsePrefix(text)]
  await confirmDefaults(context, namespace, () => true, yes, prefix)
  const { changed, index } = await context.changeAccess({
    action: 'unlinkPrefix',
    scope: { namespace },
    prefix,
  })
  context.output.result({ namespace, prefix, changed, index }, [
    `${prefix} is ${changed ? 'no longer' : 'not'} part of @${namespace}`,
  ])
  const { restrictedScopes } = await context.withCluster(({ people }) => people.settings())
  if (changed && restrictedScopes.includes(prefix) && !context.output.json)
    context.output.note(
      `it stays restricted by itself. To end that: ggen-market access unrestrict '${prefix}'`,
    )
}

async function list(context: CommandContext): Promise<void> {
  const settings = await context.withCluster(({ people }) => people.settings())
  const names = [...new Set(settings.links.flatMap(({ namespace }) => namespace ?? []))].sort()
  const namespaces = names.map((name) => ({
    name,
    prefixes: linksOf(settings, name).map(({ prefix }) => prefix),
    // Longer prefixes inside its own, which are unlinked or belong to others.
    except: settings.links
      .filter((each) => each.namespace !== name && linkAround(settings, each.prefix)?.namespace === name)
      .map(({ prefix }) => prefix),
  }))
  const lines = namespaces.map(
    ({ name, prefixes, except }) =>
      namesLine(name, prefixes) + (except.length > 0 ? `; except ${except.join(', ')}` : ''),
  )
  context.output.result(
    { namespaces },
    lines.length > 0
      ? lines
      : ['no namespace has linked prefixes. To make one: ggen-market namespace create NAME'],
  )
}

function namesLine(namespace: Namespace, prefixes: readonly string[]): string {
  return `@${namespace} has ${[`npm:@${namespace}/*`, `oci:${namespace}/*`, ...prefixes.toSorted()].join(', ')}`
}

function parseNamespace(text: string): Namespace {
  return toNamespace(bareNamespace(text), 'NAME')
}

/** @throws INVALID_NAME */
function parsePrefix(text: string): Namespace {
  const prefix = looksLikePrefix(withStar(text)) ? toNamespaceOrPrefix(withStar(text), 'PREFIX') : undefined
  if (prefix !== undefined && wordsInPrefix(prefix) > 0) return prefix
  throw new MarketplaceError({
    reason: 'INVALID_NAME',
    field: 'PREFIX',
    message: `${quoted(text)} is not a prefix that can be linked`,
    help: `write one ${PREFIX}`,
  })
}
