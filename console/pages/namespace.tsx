import { linksOf } from '../../src/access/people/namespace-links.js'
import type { NamespacePolicy } from '../../src/client/calls/policy-calls.js'
import type { MarketplaceClient } from '../../src/client/marketplace-client.js'
import { cleanedInWords } from '../../src/client/typed-cleanup.js'
import { namedRulesOf, purgedInWords } from '../../src/client/typed-retention.js'
import { readNewest } from '../../src/gateway/cache/quorum-watch.js'
import type { GatewayCaller } from '../../src/gateway/callers.js'
import { notFound } from '../../src/gateway/gateway-error.js'
import { counted } from '../../src/model/count.js'
import { ownerNamesOf } from '../../src/model/package-description.js'
import type { Namespace } from '../../src/model/package-id.js'
import { isPrefixScope, toNamespaceOrPrefix } from '../../src/model/prefix-scope.js'
import { formatBytes } from '../../src/model/size.js'
import { Repositories, readRepositories } from '../images/repositories-page.js'
import { Layout } from '../layout.js'
import { Count, Link, NextPage } from '../parts.js'
import { rulesInWords } from '../settings/namespace-settings.js'
import { SettingsLink } from '../settings/settings-parts.js'
import { namespacePage } from '../site.js'
import { ifThere } from './package-data.js'
import { PackageLines } from './package-lines.js'
import { Who } from './who.js'

const PAGE_PACKAGES_MAX = 100
/** On the page of its namespace. A prefix has a page of its own for the rest. */
const PREFIX_PACKAGES_MAX = 10
const STALE = { consistency: 'stale' } as const

/** Reads the packages and images of a namespace or a prefix, and its owners, rules and usage. @throws PACKAGE_NOT_FOUND if it has no names */
export async function readNamespace({ client }: GatewayCaller, name: string, cursor: string | undefined) {
  const namespace = toNamespaceOrPrefix(name)
  const isPrefix = isPrefixScope(namespace)
  const isFirstPage = cursor === undefined && !isPrefix
  const [page, owners, images, prefixes, listed, use] = await Promise.all([
    readNewest((consistency) =>
      client.registry.listPackages(namespace, {
        pageToken: cursor,
        pageSize: PAGE_PACKAGES_MAX,
        consistency,
      }),
    ),
    isPrefix
      ? undefined
      : ifThere(readNewest((consistency) => client.listOwners({ namespace }, { consistency }))),
    isFirstPage ? readRepositories(client, name) : undefined,
    isFirstPage ? readPrefixes(client, namespace) : [],
    ifThere(client.policies.list(STALE)),
    ifThere(client.quotas.of(namespace, STALE)),
  ])
  if (
    cursor === undefined &&
    page.entries.length + (images?.repositories.length ?? 0) + prefixes.length === 0
  )
    throw notFound(`the namespace ${name} has no packages`, 'check the name')
  return {
    namespace,
    page,
    images,
    prefixes,
    owners: owners === undefined ? [] : ownerNamesOf(owners),
    rules: rulesOf(listed?.policies.find((each) => each.namespace === namespace)),
    use: use?.quota,
  }
}

async function readPrefixes(client: MarketplaceClient, namespace: Namespace) {
  const links = linksOf(await ifThere(client.people.settings(STALE)), namespace)
  const read = async ({ prefix }: { readonly prefix: Namespace }) => ({
    prefix,
    ...(await client.registry.listPackages(prefix, { ...STALE, pageSize: PREFIX_PACKAGES_MAX })),
  })
  return Promise.all(links.map(read))
}

function rulesOf(policy: NamespacePolicy | undefined): string[] {
  const { ofVersions: retentionRules, ofImages: cleanupRules } = namedRulesOf(policy)
  const days = policy?.purgePrereleasesDays ?? 0
  return [
    ...rulesInWords(policy).map(([rule, value]) => `${rule}: ${value}`),
    ...(days > 0 ? [`Purges pre-releases older than ${counted(days, 'day')}`] : []),
    ...retentionRules.map((rule) => `Purges ${purgedInWords(rule)}`),
    ...cleanupRules.map((rule) => `Removes ${cleanedInWords(rule)}`),
  ]
}

type Props = Awaited<ReturnType<typeof readNamespace>>

export function NamespacePage(props: Props) {
  const { namespace, page, images, prefixes, owners } = props
  return (
    <Layout title={namespace} place="packages">
      <h1 class="top-title">
        {namespace}
        {!isPrefixScope(namespace) && <span class="namespace">/</span>}
      </h1>
      <SettingsLink namespace={namespace} owners={owners} />
      <div class="beside">
        <section>
          <PackageLines packages={page.entries} />
          <NextPage to={namespacePage(namespace)} cursor={page.nextPageToken} />
          {images !== undefined && images.repositories.length > 0 && (
            <div class={page.entries.length > 0 ? 'wide' : undefined}>
              <h2>Images and charts</h2>
              <Repositories {...images} />
            </div>
          )}
          {prefixes.map(({ prefix, entries, nextPageToken }) => (
            <div class="wide">
              <h2>{prefix}</h2>
              {entries.length === 0 ? (
                <p class="soft">Nothing has been published yet.</p>
              ) : (
                <PackageLines packages={entries} />
              )}
              {nextPageToken !== undefined && <Link to={namespacePage(prefix)}>All of {prefix}</Link>}
            </div>
          ))}
        </section>
        <NamespaceFacts {...props} />
      </div>
    </Layout>
  )
}

function NamespaceFacts({ owners, rules, use }: Props) {
  return (
    <aside aria-label="About the namespace">
      {owners.length > 0 && (
        <section>
          <h2>{owners.length === 1 ? 'Owner' : 'Owners'}</h2>
          <ul>
            {owners.map((name) => (
              <li>
                <Who name={name} />
              </li>
            ))}
          </ul>
        </section>
      )}
      {use !== undefined && (
        <section>
          <h2>Usage</h2>
          <p>
            {formatBytes(use.bytes)}
            {use.bytesMax !== undefined && ` of ${formatBytes(use.bytesMax)}`},{' '}
            <Count of={use.versions} one="version" />
            {use.versionsMax !== undefined && ` of ${use.versionsMax}`}
          </p>
        </section>
      )}
      {rules.length > 0 && (
        <section>
          <h2>Rules</h2>
          {rules.map((rule) => (
            <p>{rule}.</p>
          ))}
        </section>
      )}
    </aside>
  )
}
