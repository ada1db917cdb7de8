import type { GatewayCaller } from '../../src/gateway/callers.js'
import { MarketplaceError, type StatusCode } from '../../src/model/error.js'
import { type PackageRef, packageKey } from '../../src/model/package-id.js'
import type { ResolvedPackage } from '../../src/model/resolution.js'
import { formatBytes } from '../../src/model/size.js'
import type { Version } from '../../src/model/version.js'
import { type Neighbour, PackageGraph } from '../package-graph.js'
import { Count, PackageLink, Prose } from '../parts.js'
import type { PackageData } from './package-data.js'
import { PackageFrame } from './package-frame.js'

const DEPENDENTS_SHOWN = 12
const ANY_VERSION = '0.0.0' as Version

/** Reads what a package needs, what needs it, and everything that would be installed with it. */
export async function readDependencies({ client }: GatewayCaller, { ref, shown, demand }: PackageData) {
  const { id } = shown.version.metadata
  const { dependencies } = shown.version.metadata
  const wanted = { roots: [{ ref, requirement: `=${id.version}` }], locked: [id] }
  // One call tells which of them the registry has. Their versions do not matter.
  const asked = dependencies.map((each) => ({
    id: { ...refOf(each), version: ANY_VERSION },
    requirement: '',
  }))
  const [dependents, known, installed] = await Promise.all([
    client.registry.listDependents(ref, { pageSize: DEPENDENTS_SHOWN, ...demand }),
    client.checkUpdates(asked, demand),
    client.resolveDependencies(wanted, demand).catch((error: unknown) => {
      if (error instanceof MarketplaceError) return error
      throw error
    }),
  ])
  const missing = new Set(
    known.updates.flatMap(({ id: each, latest }) => (latest === undefined ? [packageKey(each)] : [])),
  )
  return { dependents, installed, missing }
}

export function DependenciesPage({
  data,
  around: { dependents, installed, missing },
}: {
  readonly data: PackageData
  readonly around: Awaited<ReturnType<typeof readDependencies>>
}) {
  const { ref, shown } = data
  const needs = shown.version.metadata.dependencies
  const right: Neighbour[] = needs
    .filter(({ kind }) => kind !== 'dev')
    .map((each) => ({
      ref: each,
      note: each.kind === 'normal' ? each.requirement : `${each.requirement} ${each.kind}`,
      isMissing: missing.has(packageKey(each)),
    }))
  const left = dependents.entries.map(({ id }) => ({ ref: id, note: id.version }))
  const dev = needs.filter(({ kind }) => kind === 'dev')
  return (
    <PackageFrame data={data} part="dependencies">
      <PackageGraph center={ref} left={left} right={right} hasMore={dependents.nextPageToken !== undefined} />
      <section class="wide" hidden={shown.version.yanked}>
        <h2>
          What <code>ggen-market add</code> installs
        </h2>
        {installed instanceof MarketplaceError ? (
          <NotResolved error={installed} />
        ) : (
          <Installed packages={installed.packages} />
        )}
      </section>
      {dev.length > 0 && (
        <section class="wide">
          <h2>Only to develop it</h2>
          <ul class="tags">
            {dev.map((each) => (
              <li>
                {missing.has(packageKey(each)) ? (
                  packageKey(each)
                ) : (
                  <PackageLink to={refOf(each)} part="dependencies" />
                )}{' '}
                <span class="soft">{each.requirement}</span>
              </li>
            ))}
          </ul>
        </section>
      )}
    </PackageFrame>
  )
}

function refOf({ namespace, name }: PackageRef): PackageRef {
  return namespace === undefined ? { name } : { namespace, name }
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
      <p class="soft">It takes one version of each package. npm can install several, so it may succeed.</p>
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
      {packages.length > 1 && (
        <table>
          <thead>
            <tr>
              <th scope="col">Package</th>
              <th scope="col">Version</th>
              <th scope="col" class="number">
                Size
              </th>
              <th scope="col">Required by</th>
            </tr>
          </thead>
          <tbody>
            {packages.toReversed().map(({ version: { id, sizeBytes }, requiredBy }) => (
              <tr>
                <th scope="row">
                  <PackageLink to={id} part="dependencies" />
                </th>
                <td class="version">{id.version}</td>
                <td class="number">{formatBytes(sizeBytes)}</td>
                <td class="soft">
                  {requiredBy
                    .flatMap((each) => (each.id === undefined ? [] : [packageKey(each.id)]))
                    .slice(0, 4)
                    .join(', ') || 'this page'}
                  {requiredBy.length > 4 && ` and ${requiredBy.length - 4} more`}
                </td>
              </tr>
            ))}
          </tbody>
        </table>
      )}
    </>
  )
}
