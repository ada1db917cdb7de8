// Go takes an imported package from any module whose path begins the import path, and prefers the longest. So a module can stand in for
// one above it or below it.

import { grantedRole, holderOf, isRestricted } from '../../../access/authority.js'
import { allRestricted } from '../../../access/people/namespace-links.js'
import { includesRole } from '../../../access/role.js'
import { upstreamFor } from '../../../access/upstream/upstream-names.js'
import { FILE_READERS } from '../../../archive/file-formats.js'
import { MarketplaceError } from '../../../model/error.js'
import { withoutPrefix } from '../../../model/name-prefix.js'
import { type PackageRef, parsePackageRef } from '../../../model/package-id.js'
import type { RegistryContext } from '../../../registry/context.js'
import type { NewFile } from '../../../registry/publish/file-formats.js'
import { mayAskFor } from '../../../registry/upstream/private-names.js'
import { unhidingFor } from '../../../registry/upstream/upstream-names.js'
import type { StateView } from '../../../state/state-view.js'
import { GO } from '../model/go-format.js'
import { parentPaths } from '../model/module-path.js'

/** Refuses a module that has import paths of an upstream or of another team. @throws NAME_TAKEN */
export async function checkImportPaths(context: RegistryContext, file: NewFile): Promise<void> {
  await using view = await context.state.view()
  if (view.has(file.id, file.head)) return
  if (view.package(file.id) === undefined) checkModulesAbove(view, file)
  await checkPathsBelow(context, view, file)
}

/** The nearest module above a new one decides. */
function checkModulesAbove(view: StateView, file: NewFile): void {
  const module = GO.nativeName(file.id)
  const { upstreams } = view.upstreams.settings
  for (const parent of parentPaths(module)) {
    if (view.package(refOf(parent)) !== undefined) {
      if (mayPublish(view, file, parent) || hasGrantedRole(view, file)) return
      throw taken(
        `${module} lies inside a module that you may not publish`,
        `choose another path, or ask an admin: ggen-market access grant NAME publisher ${file.id.name}`,
      )
    }
    const upstream = upstreamFor(upstreams, 'go', parent)?.upstream
    if (upstream !== undefined && isPublic(view, module))
      throw taken(
        `${module} lies inside ${parent}, which belongs to the upstream ${upstream}`,
        reserveHelp(module),
      )
  }
}

/** A module may lie above the paths of others, as long as it has no package there. Each version can bring new ones. */
async function checkPathsBelow({ content }: RegistryContext, view: StateView, file: NewFile): Promise<void> {
  const module = GO.nativeName(file.id)
  const isBelow = (start: string) => start.startsWith(`${module}/`) && start !== `${module}/`
  const ofTeams = (await ownStarts(view, file.id)).filter(
    (start) => isBelow(start) && !mayPublish(view, file, start),
  )
  const ofUpstreams = view.upstreams.settings.upstreams
    .filter(({ protocol }) => protocol === 'go')
    .flatMap(({ upstream, packages }) => packages.map((pattern) => ({ upstream, start: startOf(pattern) })))
    .filter(({ start }) => isBelow(start))
  if (ofTeams.length === 0 && ofUpstreams.length === 0) return

  const paths = await content.run(file.sender, FILE_READERS.importPathsIn, file.content)
  const firstIn = (start: string) => paths.find((path) => `${path}/`.startsWith(start))
  for (const start of ofTeams) {
    const path = firstIn(start)
    if (path === undefined) continue
    const which = isRestricted(view.accessFacts().book, refOf(start)) ? 'a package' : `the package ${path}`
    throw taken(
      `${module} has ${which} at a path that you may not publish`,
      'leave that folder out, or publish with a token and a role that cover it too',
    )
  }
  for (const { upstream, start } of ofUpstreams) {
    const path = paths.find((each) => `${each}/`.startsWith(start) && isPublic(view, each))
    if (path !== undefined)
      throw taken(
        `${module} has the package ${path}, which belongs to the upstream ${upstream}`,
        reserveHelp(path),
      )
  }
}

/** Returns how the paths of all linked and restricted prefixes begin, and those of the modules below one. */
async function ownStarts(view: StateView, { name }: PackageRef): Promise<string[]> {
  const { settings } = view.accessFacts().book
  const restricted = allRestricted(settings) ?? []
  const links = settings?.links ?? []
  const names: string[] = [...restricted, ...links.map(({ prefix }) => prefix)]
  for await (const { ref } of view.storedRecords(`${name}/*`)) names.push(ref.name)
  return names.filter((each) => each.startsWith(GO.prefix)).map(startOf)
}

/** `go:example.com/web` and `go:example.com/web/*` both become `example.com/web/`. */
function startOf(pattern: string): string {
  const path = withoutPrefix(pattern)
  return path.endsWith('*') ? path.slice(0, -1) : `${path}/`
}

function refOf(path: string): PackageRef {
  return parsePackageRef(GO.qualifiedName(path))
}

function isPublic(view: StateView, path: string): boolean {
  const of = { protocol: 'go', name: path } as const
  return mayAskFor(view, of) && unhidingFor(view, of) !== 'merged'
}

function mayPublish(view: StateView, { signers, receivedMs }: NewFile, path: string): boolean {
  return view.ownersAt(receivedMs).signerRefusal(refOf(path), signers) === undefined
}

/** Whether a signer was given the path. In an open registry, it may also have found it free. */
function hasGrantedRole(view: StateView, { id, signers, receivedMs }: NewFile): boolean {
  const facts = view.accessFacts(Math.max(view.logTimeMs, receivedMs))
  return signers.some(({ keyId }) =>
    includesRole(grantedRole(facts, holderOf(facts, keyId), id), 'publisher'),
  )
}

function reserveHelp(path: string): string {
  return `choose another path, or ask an admin: ggen-market upstream reserve '${GO.qualifiedName(path)}'`
}

function taken(message: string, help: string): MarketplaceError {
  return new MarketplaceError({ reason: 'NAME_TAKEN', field: 'file', message, help })
}
