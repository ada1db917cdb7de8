import { displayNamespace } from '../../src/access/display-name.js'
import type { WhoAmI } from '../../src/client/calls/access-answers.js'
import type { NamespaceQuota } from '../../src/client/calls/quota-calls.js'
import type { NodeState } from '../../src/client/cluster/cluster-status.js'
import { diskTrouble } from '../../src/client/cluster/member-standing.js'
import { exactSize } from '../../src/model/byte-size.js'
import { counted, formatCount } from '../../src/model/count.js'
import { daysUntilFull } from '../../src/model/disk-use.js'
import { formatQuotaScope } from '../../src/model/quota-scope.js'
import type { GroupUsage, RegistryUsage, Removable } from '../../src/model/registry-usage.js'
import { formatBytes } from '../../src/model/size.js'
import { AskedChange, Field, FoldedChange } from '../change-form.js'
import { Link, Prose } from '../parts.js'
import { type Signed, SignedPart } from '../signed-part.js'
import { namespacePage } from '../site.js'
import { Table } from '../table.js'
import { AdminFrame } from './admin-frame.js'

const numbers = (...names: string[]) => names.map((name) => ({ name, class: 'number' }))

export function StoragePage({
  me,
  nodes,
  quotas,
  usage,
}: {
  readonly me: WhoAmI
  readonly nodes: readonly NodeState[]
  readonly quotas: readonly NamespaceQuota[]
  readonly usage: Signed<RegistryUsage>
}) {
  return (
    <AdminFrame me={me} page="/admin/storage">
      <section>
        <h2>Disks</h2>
        <Table
          columns={['Node', 'Used', ...numbers('Free', 'Daily growth', 'Full in')]}
          rows={nodes.map(diskCells)}
        />
        {nodes
          .flatMap((node) => diskTrouble(node) ?? [])
          .map((trouble) => (
            <p class="refusal">
              <Prose>{trouble}</Prose>
            </p>
          ))}
      </section>
      <QuotasPart quotas={quotas.filter((each) => (each.bytesMax ?? each.versionsMax) !== undefined)} />
      <section>
        <h2>What takes the space</h2>
        <SignedPart call="GetUsage" found={usage} who="admins" command="cluster usage">
          {(found) => <Usage {...found} />}
        </SignedPart>
      </section>
    </AdminFrame>
  )
}

function Bar({ value, max, text }: { readonly value: number; readonly max: number; readonly text: string }) {
  return (
    <span>
      <meter value={value} max={Math.max(max, 1)} aria-hidden="true" /> {text}
    </span>
  )
}

function Namespace({ name }: { readonly name: string }) {
  return name === '/' ? (
    'no namespace'
  ) : (
    <Link to={`${namespacePage(name)}/settings`}>{displayNamespace(name)}</Link>
  )
}

function diskCells({ id, disk, reachable }: NodeState) {
  if (disk === undefined) return [id, reachable ? 'not reported' : 'unreachable']
  const { sizeBytes, freeBytes, growthBytesPerDay: growth } = disk
  const days = daysUntilFull(disk)
  return [
    id,
    <Bar value={sizeBytes - freeBytes} max={sizeBytes} text={formatBytes(sizeBytes - freeBytes)} />,
    formatBytes(freeBytes),
    growth === undefined ? 'unknown' : formatBytes(growth),
    days === undefined ? 'unknown' : Number.isFinite(days) ? counted(days, 'day') : 'never',
  ]
}

function Usage({ namespaces, namespaceCount, retention, cacheLimit, ...usage }: RegistryUsage) {
  const groups = (title: string, all: readonly GroupUsage[]) => (
    <>
      {all.length > 0 && <h3 class="usage-title">By {title.toLowerCase()}</h3>}
      <Table
        class="usage"
        columns={[title, 'Size', ...numbers('Versions', 'Shared')]}
        rows={all.map(({ name, bytes, versions, sharedBytes }) => [
          all === namespaces ? <Namespace name={name} /> : name || 'removed upstreams',
          <Bar value={bytes} max={usage.bytes} text={formatBytes(bytes)} />,
          formatCount(versions),
          formatBytes(sharedBytes),
        ])}
      />
    </>
  )
  const freed = ({ versions, bytes }: Removable) => [formatCount(versions), formatBytes(bytes)]
  return (
    <>
      <p class="intro">
        The archives of {counted(usage.versions, 'version')} take {formatBytes(usage.bytes)}. On{' '}
        {usage.nodeId}, {formatBytes(usage.garbageBytes)} more wait for garbage collection. Removing a group
        does not free what it shares with others.
      </p>
      {groups('Namespace', namespaces)}
      {namespaceCount > namespaces.length && (
        <p>And {counted(namespaceCount - namespaces.length, 'smaller namespace')}.</p>
      )}
      {groups('Format', usage.formats)}
      {groups('Upstream', usage.upstreams)}
      <Table
        columns={['Rule', ...numbers('Versions', 'Would free')]}
        empty="No rule frees space. The settings of a namespace have its retention rules."
        rows={[
          ...(cacheLimit
            ? [[<Link to="/admin/upstreams">Limit of the upstream cache</Link>, ...freed(cacheLimit)]]
            : []),
          ...retention.map((each) => [
            <>
              Retention of <Namespace name={each.namespace} />: {each.rule || 'pre-releases'}
            </>,
            ...freed(each),
          ]),
        ]}
      />
    </>
  )
}

function QuotaFields({ bytesMax, versionsMax }: Partial<NamespaceQuota>) {
  return (
    <>
      <Field label="Size, such as 10GiB" name="bytes" placeholder="no limit" value={exactSize(bytesMax)} />
      <Field
        label="Versions"
        name="versions"
        type="number"
        min="0"
        placeholder="no limit"
        value={versionsMax}
      />
    </>
  )
}

function QuotasPart({ quotas }: { readonly quotas: readonly NamespaceQuota[] }) {
  const use = (value: number, max: number | undefined, format: (count: number) => string) =>
    max === undefined ? (
      format(value)
    ) : (
      <Bar value={value} max={max} text={`${format(value)} of ${format(max)}`} />
    )
  const taken = quotas.map(({ namespace }) => formatQuotaScope(namespace)).join('\n')
  return (
    <section>
      <h2>Quotas</h2>
      <Table
        columns={['Namespace', 'Size', 'Versions', '']}
        empty="There is none. Set one to keep a namespace from filling the disks."
        rows={quotas.map((quota, at) => {
          const namespace = formatQuotaScope(quota.namespace)
          return [
            <Namespace name={namespace} />,
            use(quota.bytes, quota.bytesMax, formatBytes),
            use(quota.versions, quota.versionsMax, formatCount),
            <div class="actions">
              <AskedChange
                id={`quota-${at}`}
                label="Change"
                title={`Change the quota of ${displayNamespace(namespace)}`}
                change="setQuota"
                values={{ namespace, limited: '' }}
                fields={<QuotaFields {...quota} />}
              >
                Existing packages stay, even above a new limit.
              </AskedChange>
              <AskedChange
                id={`no-quota-${at}`}
                label="Remove"
                title={`Remove the quota of ${displayNamespace(namespace)}`}
                change="removeQuota"
                values={{ namespace }}
              >
                It can then grow without a limit.
              </AskedChange>
            </div>,
          ]
        })}
      />
      <FoldedChange title="Set a quota" label="Set" change="setQuota" values={{ taken }}>
        <Field label="Namespace" name="namespace" required placeholder="acme, or / for none" />
        <QuotaFields />
      </FoldedChange>
    </section>
  )
}
