import { displayNamespace } from '../../src/access/display-name.js'
import { scopesOf } from '../../src/access/name-scopes.js'
import { rangeMatcher } from '../../src/client/deprecation-range.js'
import { MarketplaceError } from '../../src/model/error.js'
import { FORMATS, managerOf } from '../../src/model/format.js'
import type { PackageVersion } from '../../src/model/metadata.js'
import { hasFiles } from '../../src/model/name-prefix.js'
import { packageKey } from '../../src/model/package-id.js'
import { LATEST_TAG } from '../../src/model/tag-name.js'
import { AskedChange, Field, FoldedChange } from '../change-form.js'
import type { PackageData } from '../pages/package-data.js'
import { PackageFrame } from '../pages/package-frame.js'
import { Age, Count, Flags, Link, NextPage, Refusal } from '../parts.js'
import { packagePage, useSite } from '../site.js'
import { type Row, Table } from '../table.js'
import { settingsPage } from './powers.js'
import { PublishersPart } from './publishers.js'
import type { Settings } from './settings-data.js'
import { OwnersPart, Setting, SettingsBody, WebhooksPart } from './settings-parts.js'

const PAGE_VERSIONS_MAX = 10

interface Props {
  readonly data: PackageData
  readonly settings: Settings
  readonly query: { readonly versions?: string | undefined; readonly cursor?: string | undefined }
}

export function PackageSettingsPage(props: Props) {
  const { data, settings } = props
  const namespace = settings.linked ?? data.ref.namespace ?? scopesOf({ links: settings.links }, data.ref)[0]
  const { rights } = useSite()
  return (
    <PackageFrame data={data} part="settings" signsFor={settings.me.clusterId}>
      <SettingsBody>
        {settings.publishes ? (
          <>
            <VersionsPart {...props} />
            {FORMATS[managerOf(data.ref)].hasTags && <TagsPart {...props} />}
          </>
        ) : (
          <p class="notice">
            This package has owners of its own. To change its versions, add yourself below.
          </p>
        )}
        <OwnersPart settings={settings} />
        <PublishersPart settings={settings} />
        <WebhooksPart settings={settings} />
        <Setting
          id="rules"
          title="Rules and retention"
          about="What new versions must be like, and which old ones are purged."
        >
          <p>
            {namespace !== undefined ? (
              <>
                These are in the{' '}
                <Link to={settingsPage(namespace)}>settings of {displayNamespace(namespace)}</Link>, for its
                owners.
              </>
            ) : rights.isAdmin ? (
              <>
                These are in the{' '}
                <Link to={settingsPage(undefined)}>settings of packages without a namespace</Link>.
              </>
            ) : (
              'Admins set these for all packages without a namespace.'
            )}
          </p>
        </Setting>
      </SettingsBody>
    </PackageFrame>
  )
}

function VersionsPart({ data, query: { versions: range = '', cursor } }: Props) {
  const { path, rights } = useSite()
  const name = packageKey(data.ref)
  const here = `${packagePage(data.ref)}/settings`
  const found = versionsIn(data, range)
  const from = Math.max(0, Number.parseInt(cursor ?? '', 10) || 0)
  const until = from + PAGE_VERSIONS_MAX
  const rangeField = (
    <Field label="Versions" name="range" required value={range} placeholder="<2.0.0, or * for all" />
  )
  return (
    <Setting
      id="versions"
      title="Versions"
      about="A yanked version is hidden from search and new installs, but lock files still get it. A deprecated one can be installed, and shows your message."
    >
      {(data.versions.length > PAGE_VERSIONS_MAX || range !== '') && (
        <form class="fields" action={path(here)}>
          <Field
            label="Version or range"
            name="versions"
            value={range}
            placeholder={hasFiles(data.ref) ? '1.2 or ==1.*' : '1.2.3 or 1.x'}
          />
          <button type="submit">Find</button>
          {Array.isArray(found) && (
            <span class="soft found">
              <Count of={found.length} one="version" />
            </span>
          )}
        </form>
      )}
      {Array.isArray(found) ? (
        <>
          <Table
            columns={['Version', 'Published', 'State', '']}
            rows={found
              .slice(from, until)
              .map((version, at) => versionRow(name, version, at, rights.isAdmin))}
            empty="No version is in this range. Try a wider one."
          />
          <NextPage
            to={here}
            query={{ versions: range }}
            cursor={until < found.length ? String(until) : undefined}
          />
        </>
      ) : (
        <Refusal of={found} />
      )}
      <FoldedChange
        title="Deprecate many versions"
        label="Deprecate these"
        change="deprecate"
        values={{ name }}
      >
        {rangeField}
        <MessageField />
      </FoldedChange>
      <FoldedChange
        title="Undeprecate many versions"
        label="Undeprecate these"
        change="undeprecate"
        values={{ name }}
      >
        {rangeField}
      </FoldedChange>
    </Setting>
  )
}

/** Highest first. */
function versionsIn({ ref, versions }: PackageData, range: string): PackageVersion[] | MarketplaceError {
  try {
    const matches = range === '' ? () => true : rangeMatcher(range, ref)
    return versions
      .flatMap(({ version }) => (matches(version.metadata.id.version) ? [version] : []))
      .reverse()
  } catch (error) {
    if (error instanceof MarketplaceError) return error
    throw error
  }
}

function MessageField() {
  return <Field label="Message" name="message" isLong required pattern=".*\S.*" placeholder="use 2.0" />
}

function versionRow(name: string, found: PackageVersion, at: number, isAdmin: boolean): Row {
  const { metadata, publishedAtMs, yanked, yankReason, deprecated } = found
  const { version } = metadata.id
  const asked = (label: string) => ({ id: `${label}-${at}`, label, title: `${label} ${version}` })
  return [
    <Link to={packagePage(metadata.id)} class="version">
      {version}
    </Link>,
    <Age atMs={publishedAtMs} />,
    (yanked || deprecated !== undefined) && (
      <>
        <Flags yanked={yanked} deprecated={deprecated} />{' '}
        <span class="soft">{[yankReason, deprecated].filter(Boolean).join('; ')}</span>
      </>
    ),
    <div class="actions">
      {yanked ? (
        <AskedChange {...asked('Unyank')} change="unyank" values={{ name, version }}>
          Search and new installs find it again.
        </AskedChange>
      ) : (
        <AskedChange
          {...asked('Yank')}
          change="yank"
          values={{ name, version }}
          fields={<Field label="Reason" name="reason" isLong placeholder="loses data" />}
        >
          New installs get another version. Projects that have it in their lock file can still install it. You
          can undo this.
        </AskedChange>
      )}
      {deprecated === undefined ? (
        <AskedChange
          {...asked('Deprecate')}
          change="deprecate"
          values={{ name, range: version }}
          fields={<MessageField />}
        >
          It can still be installed, and its users see your message.
        </AskedChange>
      ) : (
        <AskedChange {...asked('Undeprecate')} change="undeprecate" values={{ name, range: version }}>
          Its users see no warning any more.
        </AskedChange>
      )}
      {isAdmin && (
        <Link to={`/admin/takedown?${new URLSearchParams({ version: `${name}@${version}` })}`}>
          Take down
        </Link>
      )}
    </div>,
  ]
}

function TagsPart({ data: { ref, tags, versions } }: Props) {
  const name = packageKey(ref)
  const versionField = (
    <Field label="Version" name="version" required list="highest-versions" placeholder="1.2.3" />
  )
  return (
    <Setting
      id="tags"
      title="Tags"
      about={
        <>
          A tag stands for one version. An install that names none gets <code>latest</code>.
        </>
      }
    >
      <Table
        columns={['Tag', 'Version', '']}
        rows={tags.map(({ name: tag, version }, at) => [
          tag,
          <Link to={packagePage({ ...ref, version })} class="version">
            {version}
          </Link>,
          <div class="actions">
            <AskedChange
              id={`move-${at}`}
              label="Move"
              title={`Move the tag ${tag}`}
              change="setTag"
              values={{ name, tag }}
              fields={versionField}
            >
              New installs of this tag get the version that you name, instead of {version}.
            </AskedChange>
            {tag !== LATEST_TAG && (
              <AskedChange
                id={`untag-${at}`}
                label="Remove"
                title={`Remove the tag ${tag}`}
                change="removeTag"
                values={{ name, tag }}
              >
                Installs that name it fail. The version {version} stays, unless a retention rule purges it.
              </AskedChange>
            )}
          </div>,
        ])}
      />
      <FoldedChange title="Add a tag" label="Set tag" change="setTag" values={{ name }}>
        <Field label="Tag" name="tag" required placeholder="next" />
        {versionField}
      </FoldedChange>
      <datalist id="highest-versions">
        {versions
          .slice(-PAGE_VERSIONS_MAX)
          .reverse()
          .map(({ version }) => (
            <option value={version.metadata.id.version} />
          ))}
      </datalist>
    </Setting>
  )
}
