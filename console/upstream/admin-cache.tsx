import type { WhoAmI } from '../../src/client/calls/access-answers.js'
import type { ShownUpstreamCache } from '../../src/client/calls/upstream-calls.js'
import { amountText, limitText, pinsOf, totalOf } from '../../src/client/upstream-text.js'
import { exactSize } from '../../src/model/byte-size.js'
import { counted } from '../../src/model/count.js'
import { formatBytes } from '../../src/model/size.js'
import { isOfPackage } from '../../src/model/upstream-package.js'
import { AdminFrame } from '../admin/admin-frame.js'
import { AskedChange, Field, FoldedChange } from '../change-form.js'
import { FormatLabel, Link, Prose, Refusal } from '../parts.js'
import { useSite } from '../site.js'
import { Table } from '../table.js'
import { Patterns } from './admin-upstreams.js'
import { nativePage } from './upstream-formats.js'

const EVICTABLE_SHOWN = 20

export function CachePage({
  me,
  cache,
  typed,
  preview,
}: {
  readonly me: WhoAmI
  readonly cache: ShownUpstreamCache
  /** A limit to try. */
  readonly typed: { readonly size: string; readonly days: string } | undefined
  /** What that limit would do, or why it is none. Absent if it is the present one. */
  readonly preview: ShownUpstreamCache | Parameters<typeof Refusal>[0]['of'] | undefined
}) {
  const { path } = useSite()
  const { usage, limit, pauses } = cache
  return (
    <AdminFrame me={me} page="/admin/upstreams" title="Upstream cache">
      <section class="upstream">
        <Table
          columns={['Upstream', 'Cached', 'Pinned', 'Withdrawn']}
          empty="The cache is empty. Installs fill it."
          rows={usage.map(({ upstream = 'none any more', protocol, cached, pinned, withdrawn }) => [
            <>
              <b>{upstream}</b> <FormatLabel of={protocol} />
            </>,
            ...[cached, pinned, withdrawn].map((each) =>
              each.versions === 0 ? undefined : amountText(each),
            ),
          ])}
        />
        {pauses.map(({ upstream, failure }) => (
          <p class="notice">
            <strong>Eviction is paused for {upstream}.</strong> <Prose>{failure}</Prose>
          </p>
        ))}
        <p>
          See the <Link to="/upstream">cached packages</Link>.
        </p>
      </section>
      <section class="upstream">
        <h2>Limit</h2>
        <p>A limit evicts the least recently used versions first. Now: {limitText(limit)}.</p>
        <form class="fields" action={path('/admin/upstreams/cache')}>
          <Field
            label="Size, such as 50GiB"
            name="size"
            value={typed?.size ?? exactSize(limit.sizeBytesMax)}
            placeholder="no limit"
          />
          <Field
            label="Days without use"
            name="days"
            inputMode="numeric"
            value={typed?.days ?? limit.unusedDaysMax}
            placeholder="no limit"
          />
          <button type="submit">Preview</button>
        </form>
        {typed &&
          preview &&
          ('usage' in preview ? <Preview of={preview} typed={typed} /> : <Refusal of={preview} />)}
      </section>
      <section class="upstream">
        <h2>Pins</h2>
        <p>Pinned packages are never evicted. Pin what must install during an outage.</p>
        <Patterns
          patterns={pinsOf(cache)}
          label="Unpin"
          change="unpinUpstreamPackages"
          empty="Nothing is pinned."
        >
          A limit may then evict their versions.
        </Patterns>
        <FoldedChange title="Pin packages" label="Pin" change="pinUpstreamPackages">
          <Field label="Names" name="names" isLong required placeholder="react @types/*" />
        </FoldedChange>
      </section>
    </AdminFrame>
  )
}

function Preview({
  of: { usage, limit, evictable },
  typed,
}: {
  readonly of: ShownUpstreamCache
  readonly typed: Readonly<Record<string, string>>
}) {
  const going = totalOf(usage, 'evictable')
  const effect = `It evicts ${going.versions === 0 ? 'nothing now' : amountText(going)}.`
  return (
    <>
      <div class="notice">
        <p>
          New limit: {limitText(limit)}. {effect}
        </p>
        <AskedChange
          id="limit"
          label="Set this limit"
          title="Set this limit"
          change="setUpstreamCacheLimit"
          values={typed}
        >
          {effect} An evicted version needs its upstream again.
        </AskedChange>
      </div>
      <Table
        columns={['Evicted first', 'Size', 'Unused for']}
        rows={evictable
          .slice(0, EVICTABLE_SHOWN)
          .map((each) => [
            isOfPackage(each) ? (
              <Link to={nativePage(each, each.version)}>{`${each.name}@${each.version}`}</Link>
            ) : (
              <span class="address">{`${each.name}/${each.version}`}</span>
            ),
            formatBytes(each.sizeBytes),
            counted(each.unusedDays, 'day'),
          ])}
      />
    </>
  )
}
