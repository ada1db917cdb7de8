import type { ComponentChildren } from 'preact'
import { formatCount } from '../../src/model/count.js'
import type { ClusterId } from '../../src/model/node-id.js'
import { type InstallLine, installLines, setupLine } from '../install-lines.js'
import { Layout } from '../layout.js'
import { Age, Flags, FormatLabel, Link } from '../parts.js'
import { powersIn } from '../settings/powers.js'
import { namespacePage, type PackagePart, packagePage, shownName, useSite } from '../site.js'
import { ToolTabs } from '../tool-tabs.js'
import type { PackageData } from './package-data.js'

interface Tab {
  readonly name: string
  /** Absent for the first page. */
  readonly part?: PackagePart
  readonly count?: (data: PackageData) => number | undefined
}

const TABS: readonly Tab[] = [
  { name: 'Readme' },
  { name: 'Files', part: 'files' },
  { name: 'Changes', part: 'changes' },
  {
    name: 'Versions',
    part: 'versions',
    count: ({ versions, isMerged }) => (isMerged ? undefined : versions.length),
  },
  { name: 'Dependencies', part: 'dependencies', count: dependencyCount },
  { name: 'Dependents', part: 'dependents' },
  { name: 'Trust', part: 'trust' },
]

function dependencyCount({ shown }: PackageData): number {
  return shown.version.metadata.dependencies.filter(({ kind }) => kind !== 'dev').length
}

function Count({ of }: { readonly of: number | undefined }) {
  return of === undefined ? null : <span class="soft number">{formatCount(of)}</span>
}

/** What all pages of a package have in common: its name, how to install it, and the way to its other pages. */
export function PackageFrame({
  data,
  part,
  signsFor,
  children,
}: {
  readonly data: PackageData
  readonly part?: PackagePart | 'settings'
  /** Set if the page has forms. It is shown anew after each change. */
  readonly signsFor?: ClusterId
  readonly children: ComponentChildren
}) {
  const { ref, format, shown, isLatest, latest } = data
  const site = useSite()
  const name = shownName(ref, format)
  const { metadata, publishedAtMs, yanked, yankReason, deprecated } = shown.version
  const { id, description, license, kind, language } = metadata
  const version = isLatest ? undefined : id.version
  const place = (to?: PackagePart) => packagePage({ ...ref, ...(version && { version }) }, to)
  return (
    <Layout title={name} place="packages" signsFor={signsFor}>
      <article class="package" id={signsFor && 'live'}>
        <header>
          <h1 class="name">
            {ref.namespace !== undefined && name !== ref.name && (
              <Link to={namespacePage(ref.namespace)} class="namespace">
                {name.slice(0, -ref.name.length)}
              </Link>
            )}
            {name.slice(-ref.name.length)}
          </h1>
          <p class="facts">
            <span class="version">{id.version}</span> <FormatLabel of={format} />{' '}
            <Flags yanked={yanked} deprecated={deprecated} />
            <Age atMs={publishedAtMs} />
            {[license, kind, language].map((fact) => fact && <span>{fact}</span>)}
          </p>
          {description !== undefined && <p class="lead">{description}</p>}
          {data.isMerged && (
            <p class="notice">
              <strong>Merged name.</strong> Installers get{' '}
              <Link to={packagePage(ref, 'versions')}>the versions of this registry and of an upstream</Link>.
              If both have a version, the one here wins.
            </p>
          )}
          {data.isUnhidden && (
            <p class="notice">
              <strong>Unhidden name.</strong> Installers get the upstream's package, and none of these
              versions.
            </p>
          )}
          {deprecated !== undefined && (
            <p class="notice">
              <strong>Deprecated.</strong> {deprecated}
            </p>
          )}
          {yanked && (
            <p class="notice">
              <strong>Yanked.</strong> {yankReason ?? 'New projects do not get this version.'}
            </p>
          )}
          {!isLatest && latest !== undefined && (
            <p>
              The latest version{data.isMerged && ' here'} is <Link to={packagePage(ref)}>{latest}</Link>.
            </p>
          )}
          {part === undefined && (shown.version.content ?? shown.files) !== undefined && !yanked && (
            <InstallLines lines={installLines(id, shown.facts, isLatest, site.url)} />
          )}
          <nav class="parts" aria-label="Package">
            {TABS.map((tab) => (
              <Link to={place(tab.part)} current={part === tab.part}>
                {tab.name} <Count of={tab.count?.(data)} />
              </Link>
            ))}
            {(powersIn(site, ref, data).publishes || part === 'settings') && (
              <Link to={`${packagePage(ref)}/settings`} current={part === 'settings'}>
                Settings
              </Link>
            )}
          </nav>
        </header>
        {children}
      </article>
    </Layout>
  )
}

/** The command for each tool. Without scripts, all tools can be chosen too. */
export function InstallLines({ lines }: { readonly lines: readonly InstallLine[] }) {
  const { url } = useSite()
  return (
    <ToolTabs lines={Object.fromEntries(lines.map(({ tool, command }) => [tool, [command]]))}>
      <details>
        <summary>If your project does not use this registry yet</summary>
        <p>Run this first, in its folder:</p>
        {lines.map(({ tool }, at) => (
          <p data-tool={tool} data-tab={at}>
            <code>{setupLine(tool, url)}</code>
          </p>
        ))}
        <p>
          The <Link to="/setup">setup page</Link> has these lines with a login or a token.
        </p>
      </details>
    </ToolTabs>
  )
}
