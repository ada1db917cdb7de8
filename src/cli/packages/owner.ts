import { formatAccessScope } from '../../access/access-scope.js'
import type { MarketplaceClient } from '../../client/marketplace-client.js'
import { bytesToHex } from '../../model/codec.js'
import { hasReason, MarketplaceError } from '../../model/error.js'
import { isImageName } from '../../model/image-name.js'
import type { KeyId } from '../../model/metadata.js'
import { hasFiles } from '../../model/name-prefix.js'
import type { OwnerScope } from '../../model/owner-scope.js'
import { ownerNamesOf } from '../../model/package-description.js'
import { parsePackageRef } from '../../model/package-id.js'
import { looksLikePrefix, toNamespaceOrPrefix } from '../../model/prefix-scope.js'
import { typedNamespace } from '../../model/typed-namespace.js'
import { keyIdOf } from '../../trust/public-key.js'
import type { Signer } from '../../trust/signer.js'
import { type AddCommand, example, type KeyOption, keyOption, staleOption } from '../add-command.js'
import { type CommandContext, readDemand, type StaleOption } from '../command-context.js'
import { findPublicKey, isKeyId, PUBLIC_KEY } from '../public-key-argument.js'

const SCOPE = 'NAME, NAMESPACE/NAME, pypi:NAME, or @NAMESPACE for a whole namespace'
const HOW_TO_GET_KEY =
  'With accounts, use `ggen-market access grant NAME owner SCOPE`. Without, the new owner runs `ggen-market keys export > colleague.pub.pem` and sends you the file.'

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
    .argument('<key>', PUBLIC_KEY)
    .addOption(keyOption())
    .addHelpText(
      'after',
      example('owner add acme/web-framework colleague.pub.pem', 'owner add acme/ colleague.pub.pem'),
    )
    .action((scope, key, options, command) =>
      addOrTransfer(context(command), 'addOwner', scope, key, options),
    )
  owner
    .command('remove')
    .summary('Remove an owner')
    .description('Remove an owner. The last owner cannot be removed.')
    .argument('<scope>', SCOPE)
    .argument('<key>', 'Key id as shown by `owner list`, or the public key as a PEM file or 64 hex digits')
    .addOption(keyOption())
    .addHelpText('after', example('owner remove acme/web-framework 21fe31dfa154a261'))
    .action((scope, key, options, command) => ownerRemove(context(command), scope, key, options))
  owner
    .command('list')
    .summary('List the owners')
    .description(
      'List the owners of a package or namespace. A package without owners of its own belongs to those of its namespace.',
    )
    .argument('<scope>', SCOPE)
    .addOption(staleOption())
    .addHelpText('after', example('owner list acme/web-framework', 'owner list acme/'))
    .action((scope, options, command) => ownerList(context(command), scope, options))
  owner
    .command('transfer')
    .summary('Replace all owners by one')
    .description(`Make another person the only owner, and remove all current owners.\n\n${HOW_TO_GET_KEY}`)
    .argument('<scope>', SCOPE)
    .argument('<key>', PUBLIC_KEY)
    .addOption(keyOption())
    .addHelpText('after', example('owner transfer acme/web-framework colleague.pub.pem'))
    .action((scope, key, options, command) =>
      addOrTransfer(context(command), 'transferOwnership', scope, key, options),
    )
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
  const answer = await context
    .withClient((client) => client.listOwners(scope, readDemand(options)))
    .catch((error: unknown) => toldOfScope(scope, error))
  const inherited = scope.name !== undefined && answer.scope.name === undefined
  const { roleOwners = [] } = answer
  const lines = [
    ...answer.owners.map(({ keyId, publicKey, account }) =>
      account === undefined ? `  ${keyId}  ${bytesToHex(publicKey)}` : `  ${account}  by key ${keyId}`,
    ),
    ...roleOwners.map(
      ({ name, scope, hasMembers }) => `  ${hasMembers ? 'team ' : ''}${name}  by role in ${scope}`,
    ),
  ]
  const nobody = `no key owns ${formatAccessScope(scope)}; \`ggen-market access list\` shows who has a role there`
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
          `owners of ${formatAccessScope(scope)}${inherited ? ` (those of the namespace ${answer.scope.namespace})` : ''}:`,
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
  const { receipt, after } = await context
    .withClient(async (client) => {
      const sent = await send(client, signer)
      return { receipt: sent, after: await client.listOwners(scope) }
    })
    .catch((error: unknown) => toldOfScope(scope, error))
  const owners = after.owners.map(({ keyId }) => keyId)
  context.output.result(
    { scope: formatScope(scope), owner, owners, changed: receipt.changed, index: receipt.index },
    [
      `owners of ${formatAccessScope(scope)}: ${ownerNamesOf(after).join(', ')}${receipt.changed ? '' : ' (nothing changed)'}`,
    ],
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
          help: `check the name; if ${name} is a namespace, write it with a slash: ${name}/`,
        }
  throw new MarketplaceError({ reason: error.reason, field: 'SCOPE', ...told, cause: error })
}

/** `NAME`, `NAMESPACE/NAME`, `NAMESPACE/` for a whole namespace, or a prefix. */
function parseScope(text: string): OwnerScope {
  const namespace = looksLikePrefix(text) ? text : typedNamespace(text)
  return namespace === undefined
    ? parsePackageRef(text, 'SCOPE')
    : { namespace: toNamespaceOrPrefix(namespace, 'SCOPE') }
}

function formatScope(scope: OwnerScope): Record<string, string> {
  return {
    ...(scope.namespace !== undefined && { namespace: scope.namespace }),
    ...(scope.name !== undefined && { name: scope.name }),
  }
}
