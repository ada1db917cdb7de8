import { patternFor, type Route } from '../../access/upstream/upstream-names.js'
import { MarketplaceError } from '../../model/error.js'
import { FORMATS } from '../../model/format.js'
import { quoted } from '../../model/quoted.js'
import { QUARANTINED, releaseOf, type UpstreamVersionId } from '../../model/upstream-package.js'
import type { ReachedUpstream } from '../../upstream/upstream-client.js'
import type { OfferedVersion } from '../../upstream/upstream-document.js'
import type { Verdict } from '../../upstream/upstream-rules.js'

type UpstreamPackageId = Omit<UpstreamVersionId, 'version'>

/** @throws UPSTREAM_REFUSED */
export function refuseIfBlocked(
  id: UpstreamVersionId & Pick<OfferedVersion, 'publishedAtMs'>,
  { refusedBy, malware }: Verdict,
): void {
  if (malware === undefined && refusedBy === undefined) return
  const { name, publishedAtMs } = id
  const version = releaseOf(id)
  if (malware?.id === QUARANTINED) throw packageQuarantined(id, version)
  const allow = `ggen-market upstream rule NAME --packages ${patternFor(id)} --versions ${version} --allow`
  if (malware !== undefined)
    throw new MarketplaceError({
      reason: 'UPSTREAM_REFUSED',
      field: 'version',
      message: `${quoted(`${name}@${version}`)} is malware, says the advisory ${malware.id} (${malware.url})`,
      help: `choose another version, and check the machines that have installed it. If the advisory is wrong, an admin can allow it: ${allow}`,
      details: { rule: malware.id },
    })
  if (refusedBy === undefined) return
  const { rule, comment, demand } = refusedBy
  if (demand.kind === 'minimumAge' && publishedAtMs === undefined)
    throw new MarketplaceError({
      reason: 'UPSTREAM_REFUSED',
      field: 'version',
      message: `the rule ${rule} blocks ${quoted(`${name}@${version}`)}: its upstream does not say when it was published, so waiting does not help`,
      help: `ask an admin to limit the rule with --npm, --cargo, --pypi or --packages, or to allow the version: ${allow}`,
      details: { rule },
    })
  const why = {
    minimumAge: demand.kind === 'minimumAge' ? `it must be at least ${demand.days} days old` : '',
    licenses: 'its license is not among the allowed ones',
    block: 'it is blocked',
    allow: '',
  }[demand.kind]
  throw new MarketplaceError({
    reason: 'UPSTREAM_REFUSED',
    field: 'version',
    message: `the rule ${rule} blocks ${quoted(`${name}@${version}`)}: ${comment ?? why}`,
    help: `choose another version, or ask an admin to allow it: ${allow}`,
    details: { rule },
  })
}

export function packageQuarantined(of: UpstreamPackageId, version = 'VERSION'): MarketplaceError {
  return new MarketplaceError({
    reason: 'UPSTREAM_REFUSED',
    field: 'name',
    message: `${quoted(of.name)} is quarantined by its upstream, which takes it for unsafe, such as malware`,
    help: `choose another package, and check the machines that have installed it. If that is wrong, an admin can allow a cached version: ggen-market upstream rule NAME --packages ${patternFor(of)} --versions ${version} --allow`,
    details: { rule: QUARANTINED },
  })
}

export function noticeOf({ name, version }: UpstreamVersionId): string {
  return `${name}@${version} was withdrawn by the registry that it came from. It is kept here for lock files: look for another version.`
}

/** @param answered if an upstream said so. With a wrong address, it says so of every name */
export function packageMissing(
  { name, protocol }: UpstreamPackageId,
  answered?: Route<ReachedUpstream>,
): MarketplaceError {
  const [asked, ...others] = answered?.upstreams ?? []
  const group =
    others.length === 0
      ? ''
      : `. In its group, ${others.map(({ upstream }) => upstream).join(' and ')} may supply the name only if no earlier upstream ever has`
  return new MarketplaceError({
    reason: 'PACKAGE_NOT_FOUND',
    field: 'name',
    message: `neither this registry nor an upstream has the ${FORMATS[protocol].noun} ${quoted(name)}`,
    help:
      asked === undefined
        ? 'check the name. Public packages need an upstream, which an admin adds: ggen-market upstream add --help'
        : `check the name. The upstream ${asked.upstream} was asked, at ${asked.url}${asked.token === undefined ? '' : '. It may also answer so if its token has expired'}${group}`,
    details: asked === undefined ? {} : { upstream: asked.upstream },
  })
}

export function versionMissing({ name, version }: UpstreamVersionId): MarketplaceError {
  return new MarketplaceError({
    reason: 'VERSION_NOT_FOUND',
    field: 'version',
    message: `the upstream registry has no version ${quoted(version)} of ${quoted(name)}`,
    help: 'check the version. If it was there once, the upstream has withdrawn it',
  })
}

export function nameIsReserved({ name }: UpstreamPackageId): MarketplaceError {
  return new MarketplaceError({
    reason: 'PACKAGE_NOT_FOUND',
    field: 'name',
    message: `there is no package ${quoted(name)} here. Its name is reserved for this registry, so no other one is asked`,
    help: 'publish it here first',
  })
}

export function nameIsOwn({ name }: UpstreamPackageId): MarketplaceError {
  return new MarketplaceError({
    reason: 'PACKAGE_NOT_FOUND',
    field: 'name',
    message: `${quoted(name)} is a package of this registry, so no other one is asked`,
    help: 'read it as a package of this registry',
  })
}

export function nameIsAbovePrivate({ name }: UpstreamPackageId): MarketplaceError {
  return new MarketplaceError({
    reason: 'PACKAGE_NOT_FOUND',
    field: 'name',
    message: `no upstream is searched for ${quoted(name)}, because names below it belong to this registry`,
    help: 'if it is a public package, write one of its versions into the manifest of your project, and download that first',
  })
}

export function nameIsInCached(of: UpstreamPackageId, parent: UpstreamPackageId): MarketplaceError {
  return new MarketplaceError({
    reason: 'PACKAGE_NOT_FOUND',
    field: 'name',
    message: `the upstream does not answer, so ${quoted(of.name)} counts as a part of the cached ${quoted(parent.name)}`,
    help: 'if it is a package of its own, try again later',
  })
}
