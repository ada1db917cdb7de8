import type { ImageCalls, ImagePage } from '../../client/calls/image-calls.js'
import { deleteRepository } from '../../client/delete-repository.js'
import type { Digest } from '../../model/content-hash.js'
import { counted } from '../../model/count.js'
import { MarketplaceError, undefinedOn } from '../../model/error.js'
import {
  formatImage,
  namesImage,
  parseImage,
  type RepositoryRef,
  repositoryName,
} from '../../model/image-name.js'
import { quoted } from '../../model/quoted.js'
import type { Signer } from '../../trust/signer.js'
import { type AddCommand, example, type KeyOption, keyOption } from '../add-command.js'
import type { CommandContext } from '../command-context.js'
import { refuseBareImage } from './package-argument.js'

/** `ggen-market delete oci:REPOSITORY[:TAG|@DIGEST]` */
export const deleteCommand: AddCommand = (parent, context) => {
  parent
    .command('delete')
    .description('Delete a tag, a manifest with all its tags, or a whole repository of images.')
    .argument('<image>', 'oci:REPOSITORY:TAG, oci:REPOSITORY@DIGEST, or oci:REPOSITORY')
    .option('--yes', 'Do not ask before a whole repository is deleted')
    .addOption(keyOption())
    .addHelpText('after', example('delete oci:acme/web:pr-7', 'delete oci:acme/old --yes'))
    .action((image, options, command) => deleteImage(context(command), image, options))
}

export async function deleteImage(
  context: CommandContext,
  text: string,
  options: KeyOption & { readonly yes?: true },
): Promise<void> {
  refuseBareImage(text)
  if (!namesImage(text)) throw noImage(text)
  const { ref, reference } = parseImage(text)
  const repository = repositoryName(ref)
  const { signer } = await context.signingKey(options.key, { make: false })
  if (reference === undefined) {
    const manifests = await context.withCluster(async ({ images }) => {
      const { tags, manifests } = (await images.listTags(ref, { limit: 1 })).repository
      const effect = `${repository} with ${counted(tags, 'tag')} and ${counted(manifests, 'manifest')}`
      if (!options.yes && !(await context.confirm(`Delete ${effect}?`))) throw notConfirmed(effect)
      return deleteAll(images, signer, ref)
    })
    return context.output.result({ repository, manifests }, [
      `deleted ${repository}: ${counted(manifests, 'manifest')}`,
    ])
  }
  const change =
    'tag' in reference
      ? ({ action: 'deleteTag', ref, ...reference } as const)
      : ({ action: 'deleteManifest', ref, ...reference } as const)
  const { index } = await context.withCluster(({ images }) => images.change(signer, change))
  const image = formatImage(ref, reference)
  context.output.result({ repository, image, index }, [
    `deleted ${image}${'tag' in reference ? '; its image stays without this tag' : ''}`,
  ])
}

function deleteAll(images: ImageCalls, signer: Signer, ref: RepositoryRef): Promise<number> {
  return deleteRepository({
    tags: () => allPages((last) => images.describeTags(ref, { after: last?.tag })),
    manifests: () =>
      allPages((last) => images.listManifests(ref, { after: last?.digest as Digest | undefined })),
    deleteManifest: (digest) =>
      images.change(signer, { action: 'deleteManifest', ref, digest: digest as Digest }),
  })
}

async function allPages<Entry>(
  read: (last: Entry | undefined) => Promise<ImagePage<Entry>>,
): Promise<Entry[]> {
  const all: Entry[] = []
  for (;;) {
    const page = await read(all.at(-1)).catch(undefinedOn('PACKAGE_NOT_FOUND'))
    all.push(...(page?.entries ?? []))
    if (!page?.hasMore) return all
  }
}

function noImage(text: string): MarketplaceError {
  return new MarketplaceError({
    reason: 'INVALID_NAME',
    field: 'IMAGE',
    message: `${quoted(text)} is no image`,
    help: 'write oci:acme/web:1.0. A version of a package is withdrawn with `ggen-market yank`, and removed with `ggen-market takedown`',
  })
}

function notConfirmed(effect: string): MarketplaceError {
  return new MarketplaceError({
    reason: 'CANCELLED',
    message: `nothing was deleted: this would delete ${effect}`,
    help: 'confirm it with --yes',
  })
}
