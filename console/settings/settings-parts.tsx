import type { ComponentChildren } from 'preact'
import { displayScope } from '../../src/access/display-name.js'
import type { Namespace } from '../../src/model/package-id.js'
import { AskedChange, Choice, DaysField, Field, FoldedChange } from '../change-form.js'
import { Day, Link } from '../parts.js'
import { useSite } from '../site.js'
import { type Row, Table } from '../table.js'
import { powersIn, settingsPage } from './powers.js'
import type { Settings } from './settings-data.js'

/** Leads to the settings of a namespace, if the reader may change something there. @param owners their names */
export function SettingsLink({
  namespace,
  owners,
}: {
  readonly namespace: Namespace
  readonly owners: readonly string[]
}) {
  const site = useSite()
  const mayChange =
    owners.includes(site.viewer ?? '') || powersIn(site, { namespace }, { owners: [] }).publishes
  return mayChange ? (
    <p>
      <Link to={settingsPage(namespace)}>Settings</Link>
    </p>
  ) : null
}

/** The sections of a page of settings. */
export function SettingsBody({ children }: { readonly children: ComponentChildren }) {
  return (
    <div class="wide settings">
      <p class="notice if-not-signs">
        To change something here, this browser needs a key. <Link to="/account">Your account</Link> shows how
        to add one.
      </p>
      {children}
    </div>
  )
}

/** A title and what it is about, beside its tables and forms. */
export function Setting({
  id,
  title,
  about,
  children,
}: {
  readonly id: string
  readonly title: string
  readonly about: ComponentChildren
  readonly children: ComponentChildren
}) {
  return (
    <section id={id}>
      <header>
        <h2>{title}</h2>
        <p class="soft">{about}</p>
      </header>
      <div>{children}</div>
    </section>
  )
}

export function AccountLink({ name }: { readonly name: string }) {
  return (
    <Link to={`/accounts/${name}`} class="underlined">
      {name}
    </Link>
  )
}

export function OwnersPart({ settings }: { readonly settings: Settings }) {
  const { scope, keyScope, governs, owners, accounts, restricted, me } = settings
  const byKey = owners.map(
    ({ keyId, account }): Row => [
      account === undefined ? <span class="soft">no account</span> : <AccountLink name={account} />,
      <>
        owner{' '}
        <span class="soft">
          by key <code>{keyId}</code>
        </span>
      </>,
      displayScope(keyScope),
      <Day atMs={undefined} />,
      // The last one stays, and those of a namespace are changed there.
      governs && keyScope === scope && owners.length > 1 && (
        <AskedChange
          id={`owner-${keyId}`}
          label="Remove"
          title={`Remove the owner ${account ?? 'without account'} with the key ${keyId}`}
          change="removeOwner"
          values={{ scope, keyId }}
        >
          Its roles and its other keys stay, and so does what it published.
        </AskedChange>
      ),
    ],
  )
  const isHere = (text: string) =>
    text === scope ||
    [text, scope].some((each, at, both) => each.endsWith('/') && both[1 - at]?.startsWith(each))
  const byRole = accounts.flatMap(({ name, hasMembers, roles }) =>
    roles
      .filter((role) => isHere(role.scope))
      .map(
        ({ role, scope: place, untilMs }, at): Row => [
          <>
            <AccountLink name={name} /> {hasMembers && <span class="flag plain">team</span>}
          </>,
          role,
          displayScope(place),
          <Day atMs={untilMs} />,
          governs && (place === scope || scope.endsWith('/')) && (
            <AskedChange
              id={`role-${name}-${at}`}
              label="Remove"
              title={`Remove ${name} as ${role} of ${place}`}
              change="withdrawRole"
              values={{ name, scope: place }}
            >
              {name === me.account ? 'You may lose these settings. ' : ''}Other roles stay, and so does what{' '}
              {name} published.
            </AskedChange>
          ),
        ],
      ),
  )
  return (
    <Setting
      id="owners"
      title="Owners and publishers"
      about={
        <>
          Publishers publish, yank, deprecate and tag. Owners also change roles, rules and webhooks.{' '}
          {restricted ? (
            'This scope is restricted: only admins need no role in it.'
          ) : (
            <>
              <Link to="/accounts">Roles in the whole registry</Link> hold here too.
            </>
          )}
        </>
      }
    >
      <Table
        columns={['Name', 'Role', 'Scope', 'Expires', '']}
        rows={[...byKey, ...byRole]}
        empty={`Nobody has a role in ${displayScope(scope)} itself. An owner can add a person or a team.`}
      />
      {governs && (
        <FoldedChange title="Add a person or a team" label="Add" change="grantRole" values={{ scope }}>
          <Field label="Account or team" name="name" required maxLength={64} placeholder="bob" />
          <Choice
            label="Role"
            name="role"
            values={['owner', 'publisher', ...(restricted ? ['reader'] : [])]}
          />
          <DaysField />
        </FoldedChange>
      )}
    </Setting>
  )
}

export function WebhooksPart({ settings: { scope, governs } }: { readonly settings: Settings }) {
  return (
    <Setting
      id="webhooks"
      title="Webhooks"
      about="They tell another program of each change, such as a CI service or a chat."
    >
      <p>
        {governs ? (
          <Link to={`/webhooks?${new URLSearchParams({ scope })}`}>See and add webhooks</Link>
        ) : (
          'Only owners can see and add webhooks.'
        )}
      </p>
    </Setting>
  )
}
