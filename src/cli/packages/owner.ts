import { existsSync } from 'node:fs'
import { resolve } from 'node:path'
import { parseAccessScope, sameScope } from '../../access/access-scope.js'
import { toAccountName } from '../../access/account-name.js'
import { displayName, displayNamespace, displayScope } from '../../access/display-name.js'
import type { MarketplaceClient } from '../../client/marketplace-client.js'
import { bytesToHex } from '../../model/codec.js'
import { hasReason, MarketplaceError, undefinedOn } from '../../model/error.js'
import { isImageName } from '../../model/image-name.js'
import type { KeyId } from '../../model/metadata.js'
import { hasFiles } from '../../model/name-prefix.js'
import type { OwnerScope } from '../../model/owner-scope.js'
import { ownerNamesOf } from '../../model/package-description.js'
import { parsePackageRef } from '../../model/package-id.js'
import { looksLikePrefix, toNamespaceOrPrefix } from '../../model/prefix-scope.js'
import { quietly } from '../../model/quietly.js'
import { shellWord } from '../../model/quoted.js'
import { storedSpelling, typedNamespace, withStar } from '../../model/typed-namespace.js'
import { keyIdOf } from '../../trust/public-key.js'
import type { Signer } from '../../trust/signer.js'
import { type AddCommand, example, type KeyOption, keyOption, staleOption } from '../add-command.js'
import { type CommandContext, readDemand, type StaleOption } from '../command-context.js'
import { findPublicKey, isKeyId, PUBLIC_KEY } from '../public-key-argument.js'
import { isGgenPackage, namesInOtherFormats } from './package-argument.js'

const SCOPE = 'FORMAT:NAME, or @NAMESPACE for a whole namespace'
const HOW_TO_GET_KEY =
  'For a key, the new owner runs `ggen-market keys export > colleague.pub.pem` and sends you the file.'

/** `ggen-market owner …` */
export const ownerCommand: AddCommand = (parent, context) => {
  const owner = parent.command('owner').description('Manage who can publish and change a package')
  owner
    .command('add')
    .summary('Let another person publish a package')
    .description(
      `Let another person publish and change a package, or all packages of a namespace.\n\n${HOW_TO_GET_KEY}`,
    )
    .argument('<scope>', SCOPE)
    .argument('<owner>', `An account or a team, which gets the role owner. ${PUBLIC_KEY}`)
    .addOption(keyOption())
    .addHelpText('after', example('owner add npm:@acme/web bob', 'owner add @acme colleague.pub.pem'))
    .action((scope, who, options, command) => {
      const here = context(command)
      return isAccount(here, who)
        ? changeRole(here, 'grantRole', scope, who, options)
        : addOrTransfer(here, 'addOwner', scope, who, options)
    })
  owner
    .command('remove')
    .summary('Remove an owner')
    .description('Remove an owner. The last owner cannot be removed.')
    .argument('<scope>', SCOPE)
    .argument(
      '<owner>',
      'An account, a team or a key id, as shown by `owner list`. Or the public key as a PEM file or 64 hex digits',
    )
    .addOption(keyOption())
    .addHelpText('after', example('owner remove npm:@acme/web 21fe31dfa154a261'))
    .action((scope, who, options, command) => {
      const here = context(command)
      return isAccount(here, who)
        ? changeRole(here, 'withdrawRole', scope, who, options)
        : ownerRemove(here, scope, who, options)
    })
  owner
    .command('list')
    .summary('List the owners')
    .description(
      'List the owners of a package or namespace. A package without owners of its own belongs to those of its namespace.',
    )
    .argument('<scope>', SCOPE)
    .addOption(staleOption())
    .addHelpText('after', example('owner list npm:@acme/web', 'owner list @acme'))
    .action((scope, options, command) => ownerList(context(command), scope, options))
  owner
    .command('transfer')
    .summary('Replace all owners by one')
    .description(`Make another person the only owner, and remove all current owners.\n\n${HOW_TO_GET_KEY}`)
    .argument('<scope>', SCOPE)
    .argument('<key>', PUBLIC_KEY)
    .addOption(keyOption())
    .addHelpText('after', example('owner transfer npm:@acme/web colleague.pub.pem'))
    .action((scope, key, options, command) =>
      addOrTransfer(context(command), 'transferOwnership', scope, key, options),
    )
}

/** A text that can be a key, or the path of one, never is an account. */
function isAccount({ shell, hasCluster }: CommandContext, text: string): boolean {
  const mayBeKey =
    /^([0-9a-f]{16}|[0-9a-f]{64})$|\.pem$/.test(text) || existsSync(resolve(shell.workFolder, text))
  return hasCluster && !mayBeKey && quietly(() => toAccountName(text)) !== undefined
}

/** `ggen-market owner add SCOPE ACCOUNT` and `owner remove SCOPE ACCOUNT` */
async function changeRole(
  context: CommandContext,
  action: 'grantRole' | 'withdrawRole',
  where: string,
  account: string,
  options: KeyOption,
): Promise<void> {
  const scope = parseScope(where)
  const name = toAccountName(account, 'OWNER')
  const { signer } = await context.signingKey(options.key, { make: false })
  const { changed, index } = await context.withCluster(async (client) => {
    if (action === 'grantRole') {
      await checkExists(context, client, where, scope)
      return client.access.change(signer, { action, name, role: 'owner', scope })
    }
    // Withdrawing takes any role, and this command is only about owners.
    const { roles } = await client.access.account(name)
    if (roles.some((each) => each.role === 'owner' && sameScope(parseAccessScope(each.scope), scope)))
      return client.access.change(signer, { action, name, scope })
    throw new MarketplaceError({
      reason: 'INVALID_ARGUMENT',
      field: 'OWNER',
      message: `${name} has no role as owner of ${displayScope(scope)} itself`,
      help: `\`ggen-market owner list ${shellWord(displayScope(scope))}\` shows the owners, with their key ids and scopes`,
    })
  })
  const state = action === 'grantRole' ? 'is an owner' : 'is no longer an owner'
  context.output.result({ scope: formatScope(scope), account: name, changed, index }, [
    `${name} ${state} of ${displayScope(scope)}${changed ? '' : ' (nothing changed)'}`,
  ])
}

/** A role can be given before the first publish, so an unknown name gets only a warning. @throws PACKAGE_NOT_FOUND if another format has it */
async function checkExists(
  { output }: CommandContext,
  client: MarketplaceClient,
  typed: string,
  { namespace, name }: OwnerScope,
): Promise<void> {
  if (name === undefined || isImageName(name)) return
  const ref = namespace === undefined ? { name } : { namespace, name }
  if (await client.getPackage(ref).catch(undefinedOn('PACKAGE_NOT_FOUND'))) return
  const others = /[:@]/.test(typed) ? [] : await namesInOtherFormats(client, typed)
  if (others.length > 0)
    throw new MarketplaceError({
      reason: 'PACKAGE_NOT_FOUND',
      field: 'SCOPE',
      message: `there is no package ${displayScope(ref)}`,
      help: `name its format: ${others.join(' or ')}`,
    })
  if (!output.json) output.note(`warning: there is no package ${displayScope(ref)} yet. Check the name`)
}

/** `ggen-market owner add SCOPE KEY` */
async function addOrTransfer(
  context: CommandContext,
  action: 'addOwner' | 'transferOwnership',
  name: string,
  key: string,
  options: KeyOption,
): Promise<void> {
  const scope = parseScope(name)
  const publicKey = await findPublicKey(context, key)
  await change(context, scope, keyIdOf(publicKey), options, (client, signer) =>
    client[action](scope, publicKey, signer),
  )
}

/** `ggen-market owner remove SCOPE KEY` */
async function ownerRemove(
  context: CommandContext,
  name: string,
  key: string,
  options: KeyOption,
): Promise<void> {
  const scope = parseScope(name)
  const keyId = isKeyId(key) ? key : keyIdOf(await findPublicKey(context, key))
  await change(context, scope, keyId, options, (client, signer) => client.removeOwner(scope, keyId, signer))
}

/** `ggen-market owner list SCOPE` */
async function ownerList(context: CommandContext, name: string, options: StaleOption): Promise<void> {
  const scope = parseScope(name)
  const { answer, shown } = await context
    .withClient(async (client) => ({
      answer: await client.listOwners(scope, readDemand(options)),
      shown: await shownScope(client, scope),
    }))
    .catch((error: unknown) => toldOfScope(scope, error))
  const inherited = scope.name !== undefined && answer.scope.name === undefined
  const { roleOwners = [] } = answer
  const lines = [
    ...answer.owners.map(({ keyId, publicKey, account }) =>
      account === undefined ? `  ${keyId}  ${bytesToHex(publicKey)}` : `  ${account}  by key ${keyId}`,
    ),
    ...roleOwners.map(
      ({ name, scope, hasMembers }) =>
        `  ${hasMembers ? 'team ' : ''}${name}  by role in ${displayScope(scope)}`,
    ),
  ]
  const nobody = `no key owns ${shown}; \`ggen-market access list\` shows who has a role there`
  context.output.result(
    {
      scope: formatScope(answer.scope),
      owners: answer.owners.map((owner) => ({ ...owner, publicKey: bytesToHex(owner.publicKey) })),
      roleOwners: answer.roleOwners,
      index: answer.index,
    },
    lines.length === 0
      ? [nobody]
      : [
          `owners of ${shown}${inherited ? ` (those of the namespace ${displayNamespace(answer.scope.namespace)})` : ''}:`,
          ...lines,
        ],
  )
}

async function change(
  context: CommandContext,
  scope: OwnerScope,
  owner: KeyId,
  options: KeyOption,
  send: (client: MarketplaceClient, signer: Signer) => Promise<{ changed: boolean; index: number }>,
): Promise<void> {
  const { signer } = await context.signingKey(options.key, { make: false })
  const { receipt, after, shown } = await context
    .withClient(async (client) => {
      const sent = await send(client, signer)
      return { receipt: sent, after: await client.listOwners(scope), shown: await shownScope(client, scope) }
    })
    .catch((error: unknown) => toldOfScope(scope, error))
  const owners = after.owners.map(({ keyId }) => keyId)
  context.output.result(
    { scope: formatScope(scope), owner, owners, changed: receipt.changed, index: receipt.index },
    [`owners of ${shown}: ${ownerNamesOf(after).join(', ')}${receipt.changed ? '' : ' (nothing changed)'}`],
  )
}

/** Explains a scope that was not found. A single word means a package. A namespace can have packages and no owner, if roles published them. */
function toldOfScope({ namespace, name }: OwnerScope, error: unknown): never {
  if (!hasReason(error, 'PACKAGE_NOT_FOUND')) throw error
  if (name !== undefined && (namespace !== undefined || hasFiles({ name }) || isImageName(name))) throw error
  const told =
    name === undefined
      ? {
          message: `no key owns the namespace ${namespace}`,
          help: 'check the name. If the registry has an admin, `ggen-market access list` shows who has a role there',
        }
      : {
          message: error.message,
          help: `check the name; if ${name} is a namespace, write @${name}. Other formats stand before the name, as in cargo:${name}`,
        }
  throw new MarketplaceError({ reason: error.reason, field: 'SCOPE', ...told, cause: error })
}

/** `NAME`, `NAMESPACE/NAME`, `NAMESPACE/` for a whole namespace, or a prefix. */
function parseScope(typed: string): OwnerScope {
  const text = withStar(storedSpelling(typed))
  const namespace = looksLikePrefix(text) ? text : typedNamespace(text)
  return namespace === undefined
    ? parsePackageRef(text, 'SCOPE')
    : { namespace: toNamespaceOrPrefix(namespace, 'SCOPE') }
}

async function shownScope(client: MarketplaceClient, { namespace, name }: OwnerScope): Promise<string> {
  if (name === undefined) return displayNamespace(namespace)
  const ref = namespace === undefined ? { name } : { namespace, name }
  return displayName(ref, await isGgenPackage(client, ref))
}

function formatScope(scope: OwnerScope): Record<string, string> {
  return {
    ...(scope.namespace !== undefined && { namespace: scope.namespace }),
    ...(scope.name !== undefined && { name: scope.name }),
  }
}
