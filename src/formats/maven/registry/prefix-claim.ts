// `mvn PREFIX:GOAL` runs the first plugin with that prefix: in the groups of the user's settings, and then in Maven's default groups.

import { gunzipSync } from 'node:zlib'
import { FILE_READERS } from '../../../archive/file-formats.js'
import { MarketplaceError, undefinedOn } from '../../../model/error.js'
import type { PackageName } from '../../../model/package-id.js'
import { quoted } from '../../../model/quoted.js'
import type { RegistryContext } from '../../../registry/context.js'
import type { NewFile } from '../../../registry/publish/file-formats.js'
import { storedFileOf } from '../../../registry/upstream/cached-contents.js'
import { UpstreamPackages } from '../../../registry/upstream/upstream-packages.js'
import type { PackageRecord } from '../../../state/package/packages.js'
import type { StateView } from '../../../state/state-view.js'
import { KINDS } from '../archive/maven-file.js'
import { mainJarOf } from '../archive/plugin-prefix.js'
import { MAVEN, splitName, type UpstreamListing } from '../model/maven-format.js'
import { nameAt } from '../model/maven-path.js'

const DEFAULT_GROUPS = ['org.apache.maven.plugins', 'org.codehaus.mojo']

/** No artifact can have this id. So only a right for the whole group covers it. */
const ANY_ARTIFACT = '-'

/** Refuses the jar of a plugin that begins to use the prefix of somebody else's plugin. @throws NAME_TAKEN, UPSTREAM_FAILED */
export async function checkPluginPrefix(context: RegistryContext, file: NewFile): Promise<void> {
  const { id, head, sender, signers } = file
  const name = MAVEN.nativeName(id)
  if (head.name !== mainJarOf(name, id.version)) return
  const prefix = await context.content.run(sender, FILE_READERS.pluginPrefixIn, file.content, name)
  if (prefix === undefined) return
  const { groupId, artifactId } = splitName(name)
  const groups = new Set([groupId])
  {
    await using view = await context.state.view()
    const own = view.package(id)
    if (view.has(id, head) || (own && (await currentPrefixOf(context, sender, view, own)) === prefix)) return
    const owners = view.ownersAt(file.receivedMs)
    const anyArtifact = { name: MAVEN.qualifiedName(`${groupId}:${ANY_ARTIFACT}`) as PackageName }
    // The publishers of a whole group may replace a public plugin for those who list their group.
    const hasWholeGroup = owners.signerRefusal(anyArtifact, signers) === undefined
    if (!hasWholeGroup) for (const group of DEFAULT_GROUPS) groups.add(group)
    for (const group of groups)
      for await (const other of view.storedRecords(MAVEN.qualifiedName(`${group}.*`))) {
        if (splitName(MAVEN.nativeName(other.ref)).groupId !== group) continue
        if (owners.signerRefusal(other.ref, signers) === undefined) continue
        if ((await currentPrefixOf(context, sender, view, other)) === prefix) throw prefixTaken(group, prefix)
      }
    if (hasWholeGroup) return
  }
  for (const group of groups) {
    const holder = (await upstreamPlugins(context, group)).find((each) => each.prefix === prefix)
    const isSame = group === groupId && holder?.artifactId === artifactId
    if (holder !== undefined && !isSame) throw prefixTaken(group, prefix)
  }
}

/** Returns the prefix in the newest jar of a plugin; undefined for other artifacts. */
async function currentPrefixOf(
  { blobs, content }: RegistryContext,
  sender: string,
  view: StateView,
  { ref, versions }: PackageRecord,
): Promise<string | undefined> {
  const name = MAVEN.nativeName(ref)
  for (const { version, kind, yanked } of versions.toReversed()) {
    if (yanked || kind !== KINDS['maven-plugin']) continue
    const jar = view.files({ ...ref, version }).find((each) => each.name === mainJarOf(name, version))
    if (jar !== undefined)
      return content.run(sender, FILE_READERS.pluginPrefixIn, storedFileOf(blobs, jar), name)
  }
  return undefined
}

async function upstreamPlugins(
  context: RegistryContext,
  groupId: string,
): Promise<UpstreamListing['plugins']> {
  // The metadata of a group has the same path as that of an artifact.
  const name = nameAt(groupId.split('.'))
  if (name === undefined) return []
  const found = await new UpstreamPackages(context)
    .find({ protocol: 'maven', name })
    .catch(undefinedOn('PACKAGE_NOT_FOUND'))
  if (found?.document === undefined) return []
  const listing: UpstreamListing = JSON.parse(gunzipSync(found.document).toString())
  return listing.plugins
}

/** It does not name the other plugin, which may be hidden from the signers. */
function prefixTaken(groupId: string, prefix: string): MarketplaceError {
  return new MarketplaceError({
    reason: 'NAME_TAKEN',
    field: 'file',
    message: `another plugin of ${groupId} has the prefix ${quoted(prefix)}`,
    help: 'set another goalPrefix for maven-plugin-plugin, and deploy a new version',
  })
}
