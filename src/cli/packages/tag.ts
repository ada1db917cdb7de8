import { displayName } from '../../access/display-name.js'
import { namesImage } from '../../model/image-name.js'
import { packageKey } from '../../model/package-id.js'
import { toTagName } from '../../model/tag-name.js'
import { parseTypedPackage } from '../../model/typed-namespace.js'
import type { RemoveTag, SetTag } from '../../trust/package-change.js'
import { type AddCommand, example, type KeyOption, keyOption } from '../add-command.js'
import type { CommandContext } from '../command-context.js'
import { deleteImage } from './delete-command.js'
import { isGgenPackage, parseExactId } from './package-argument.js'

const TAG = 'Name of the tag, such as next'

/** `ggen-market tag …` */
export const tagCommand: AddCommand = (parent, context) => {
  const tag = parent.command('tag').description('Manage tags, which stand for a version of a package')
  tag
    .command('set')
    .description('Set a tag to a version, or move it there')
    .argument('<id>', 'FORMAT:NAME@VERSION')
    .argument('<tag>', TAG)
    .addOption(keyOption())
    .addHelpText('after', example('tag set npm:@acme/web@2.0.0-rc.1 next'))
    .action((id, name, options, command) =>
      send(
        context(command),
        { action: 'setTag', id: parseExactId(id), tag: toTagName(name, 'TAG') },
        options,
      ),
    )
  tag
    .command('remove')
    .description('Remove a tag. The tag latest goes back to the highest release.')
    .argument('<name>', 'FORMAT:NAME')
    .argument('<tag>', TAG)
    .addOption(keyOption())
    .addHelpText('after', example('tag remove npm:@acme/web next'))
    .action((ref, name, options, command) => {
      if (namesImage(ref)) return deleteImage(context(command), `${ref}:${name}`, options)
      return send(
        context(command),
        { action: 'removeTag', ref: parseTypedPackage(ref, 'NAME'), tag: toTagName(name, 'TAG') },
        options,
      )
    })
}

async function send(context: CommandContext, change: SetTag | RemoveTag, { key }: KeyOption): Promise<void> {
  const ref = change.action === 'setTag' ? change.id : change.ref
  const { signer } = await context.signingKey(key, { make: false })
  const { changed, index, tags, isGgen } = await context.withClient(async (client) => {
    const receipt = await client.changePackage(change, signer)
    return { ...receipt, tags: (await client.getPackage(ref)).tags, isGgen: await isGgenPackage(client, ref) }
  })
  const all = tags.map(({ name, version }) => `${name} ${version}`).join(', ')
  context.output.result({ package: packageKey(ref), tags, changed, index }, [
    `tags of ${displayName(ref, isGgen)}: ${all}${changed ? '' : ' (nothing changed)'}`,
  ])
}
