import type { GatewayCaller } from '../../src/gateway/callers.js'
import { MarketplaceError, type StatusCode } from '../../src/model/error.js'
import { ARCHIVE_MANAGERS, PACKAGE_MANAGERS } from '../../src/model/format.js'
import type { PackageMetadata } from '../../src/model/metadata.js'
import { type PackageId, packageKey } from '../../src/model/package-id.js'
import type { ReadDemand } from '../../src/model/read-demand.js'
import type { ResolvedPackage } from '../../src/model/resolution.js'
import { formatBytes } from '../../src/model/size.js'
import type { Version } from '../../src/model/version.js'
import { type Neighbour, PackageGraph } from '../package-graph.js'
import { Count, PackageLink, Prose } from '../parts.js'
import { packagePage, shownName, withoutVersion } from '../site.js'
import { Table } from '../table.js'
import { readSources } from '../upstream/dependency-sources.js'
import { DependencyTables } from '../upstream/dependency-table.js'
import { nativePage, UPSTREAM_FORMATS } from '../upstream/upstream-formats.js'
import { ifThere, type PackageData } from './package-data.js'
import { PackageFrame } from './package-frame.js'

const DEPENDENTS_SHOWN = 12
const ANY_VERSION = '0.0.0' as Version

/** Reads what needs a package, and what each tool that can install it gets for its dependencies. */
export async function readDependencies(
  caller: GatewayCaller,
  { ref, shown, format, demand, indexAliases = [] }: PackageData,
) {
  const { client } = caller
  const { id, dependencies } = shown.version.metadata
  const managers = PACKAGE_MANAGERS.filter(
    (each) => each === format || ARCHIVE_MANAGERS.some((id) => id === each && shown.facts[id] !== undefined),
  )
  const [dependents, settings] = await Promise.all([
    client.registry.listDependents(ref, { pageSize: DEPENDENTS_SHOWN, ...demand }),
    ifThere(client.upstreams.list(demand)),
  ])
  const tools = await Promise.all(
    managers.map(async (protocol) => {
      const declared = UPSTREAM_FORMATS[protocol].declaredHere(shown.facts, indexAliases, dependencies)
      return { protocol, sources: await readSources(caller, protocol, declared, { demand, settings }) }
    }),
  )
  const needs: Neighbour[] = tools.flatMap(({ protocol, sources }) =>
    sources
      .filter(({ isDev }) => !isDev)
      .map(({ name, requirement, hasPage, version }) => ({
        name,
        note: requirement,
        to: hasPage ? nativePage({ protocol, name }, version, 'dependencies') : undefined,
      })),
  )
  const own = managers.length === 0 ? await readResolution(caller, id, dependencies, demand) : undefined
  return { dependents, tools, own, needs: own?.needs ?? needs, rules: settings?.rules ?? [] }
}

/** Only `ggen-market` uses the resolver of this registry. npm and cargo have their own, which know upstreams and take several versions. */
async function readResolution(
  { client }: GatewayCaller,
  id: PackageId,
  dependencies: PackageMetadata['dependencies'],
  demand: ReadDemand,
) {
  const wanted = { roots: [{ ref: withoutVersion(id), requirement: `=${id.version}` }], locked: [id] }
  // One call tells which of them the registry has. Their versions do not matter.
  const asked = dependencies.map((each) => ({
    id: { ...withoutVersion(each), version: ANY_VERSION },
    requirement: '',
  }))
  const [known, installed] = await Promise.all([
    client.checkUpdates(asked, demand),
    client.resolveDependencies(wanted, demand).catch((error: unknown) => {
      if (error instanceof MarketplaceError) return error
      throw error
    }),
  ])
  const missing = new Set(
    known.updates.flatMap((each) => (each.latest === undefined ? [packageKey(each.id)] : [])),
  )
  const needs = dependencies.map((each): Neighbour => {
    const name = packageKey(each)
    if (missing.has(name)) return { name, note: 'not in this registry' }
    const note = each.kind === 'normal' ? each.requirement : `${each.requirement} ${each.kind}`
    return { name, note, to: packagePage(withoutVersion(each), 'dependencies') }
  })
  return { installed, needs }
}

export function DependenciesPage({
  data,
  around: { dependents, tools, own, needs, rules },
}: {
  readonly data: PackageData
  readonly around: Awaited<ReturnType<typeof readDependencies>>
}) {
  const { ref, shown, format } = data
  const left: Neighbour[] = dependents.entries.map((each) => ({
    name: shownName(each.id, format),
    note: each.id.version,
    to: packagePage(withoutVersion(each.id), 'dependencies'),
  }))
  if (dependents.nextPageToken !== undefined)
    left.push({ name: 'All dependents', note: '', to: packagePage(ref, 'dependents') })
  // The tables have them all.
  const more = own === undefined ? needs.length - DEPENDENTS_SHOWN : 0
  const right =
    more > 0 ? [...needs.slice(0, DEPENDENTS_SHOWN), { name: '', note: `and ${more} more` }] : needs
  return (
    <PackageFrame data={data} part="dependencies">
      {tools.map((each) => (
        <DependencyTables {...each} rules={rules} />
      ))}
      <PackageGraph center={shownName(ref, format)} left={left} right={right} />
      {own !== undefined && !shown.version.yanked && (
        <section class="wide">
          <h2>
            What <code>ggen-market add</code> installs
          </h2>
          {own.installed instanceof MarketplaceError ? (
            <NotResolved error={own.installed} />
          ) : (
            <Installed packages={own.installed.packages} />
          )}
        </section>
      )}
    </PackageFrame>
  )
}

/** Codes of errors that say nothing about the packages. Another try may have an answer. */
const TEMPORARY: readonly StatusCode[] = ['UNAVAILABLE', 'DEADLINE_EXCEEDED', 'RESOURCE_EXHAUSTED']

/** Says why there is no list of what would be installed. */
export function NotResolved({ error }: { readonly error: MarketplaceError }) {
  const { explanation } = error.details
  if (TEMPORARY.includes(error.code))
    return <p class="soft">The registry could not find this out just now. Load the page again.</p>
  return (
    <div class="notice">
      <p>
        <strong>Nothing.</strong> <Prose>{error.message}</Prose>
      </p>
      {explanation !== undefined && (
        <details>
          <summary>Step by step</summary>
          <pre tabIndex={0}>{explanation}</pre>
        </details>
      )}
    </div>
  )
}

function Installed({ packages }: { readonly packages: readonly ResolvedPackage[] }) {
  const size = packages.reduce((total, { version }) => total + version.sizeBytes, 0)
  return (
    <>
      <p>
        <Count of={packages.length} one="package" />, <span class="number">{formatBytes(size)}</span> to
        download
      </p>
      <Table
        columns={['Package', 'Version', { name: 'Size', class: 'number' }, 'Required by']}
        rows={(packages.length > 1 ? packages : [])
          .toReversed()
          .map(({ version: { id, sizeBytes }, requiredBy }) => [
            <PackageLink to={id} part="dependencies" />,
            id.version,
            formatBytes(sizeBytes),
            <span class="soft">
              {requiredBy
                .flatMap((each) => (each.id === undefined ? [] : [packageKey(each.id)]))
                .slice(0, 4)
                .join(', ') || 'this page'}
              {requiredBy.length > 4 && ` and ${requiredBy.length - 4} more`}
            </span>,
          ])}
      />
    </>
  )
}
