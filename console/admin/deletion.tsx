import type { ShownAccount } from '../../src/client/calls/access-answers.js'
import type { DeletionPreview } from '../../src/client/calls/people-calls.js'
import { counted } from '../../src/model/count.js'
import { ChangeForm } from '../change-form.js'
import { Day, Link } from '../parts.js'
import { type Signed, SignedPart } from '../signed-part.js'

/** Shows what an account or team leaves behind, and offers to delete it. */
export function DeletionPart({
  account: { name, hasMembers },
  preview,
}: {
  readonly account: ShownAccount
  readonly preview: Signed<DeletionPreview>
}) {
  return (
    <section>
      <h2>Delete {name}?</h2>
      <p class="intro">
        {hasMembers
          ? 'Its members keep their accounts, and lose its roles.'
          : 'All its keys, tokens and roles are revoked.'}{' '}
        The name is never used again. Published packages stay.
      </p>
      <SignedPart
        call="PreviewDeletion"
        arguments={{ name }}
        found={preview}
        who="admins"
        command={`access revoke ${name}`}
      >
        {(left) => <LeftBehind {...left} />}
      </SignedPart>
      {/* Nodes of a released version refuse the preview, and can delete. */}
      {preview !== undefined && (
        <ChangeForm change="endAccount" values={{ name }}>
          <button type="submit" class="danger">
            Delete {name}
          </button>
          <Link to={`/accounts/${name}`}>Cancel</Link>
        </ChangeForm>
      )}
    </section>
  )
}

function LeftBehind({ teams, packages, packageCount, serviceTokens }: DeletionPreview) {
  const hidden = packageCount - packages.length
  return (
    <dl class="uses">
      <dt>Leaves the teams</dt>
      <dd>{teams.join(', ') || 'none'}</dd>
      <dt>Packages left without an owner</dt>
      <dd>
        {packages.join(', ') || 'none'} {hidden > 0 && `and ${counted(hidden, 'more package')}`}
        {packageCount > 0 && <p class="soft">Grant somebody the role owner for them.</p>}
      </dd>
      <dt>Service tokens that it has seen</dt>
      <dd>
        {serviceTokens.map(({ keyId, account, untilMs }) => (
          <p>
            <code>{keyId}</code> of {account}, until <Day atMs={untilMs} />
          </p>
        ))}
        {serviceTokens.length === 0 ? (
          'none'
        ) : (
          <p class="soft">
            They still work. <Link to="/admin/tokens">Rotate them</Link>.
          </p>
        )}
      </dd>
    </dl>
  )
}
