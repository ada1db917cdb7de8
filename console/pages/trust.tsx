import type { AccessAction } from '../../src/access/access-change.js'
import { readAcceptedChange } from '../../src/access/signed-change.js'
import type { TrustChain } from '../../src/client/calls/access-answers.js'
import { verifyVersion } from '../../src/client/verify-version.js'
import type { GatewayCaller } from '../../src/gateway/callers.js'
import { MarketplaceError } from '../../src/model/error.js'
import { logTimeOf } from '../../src/model/metadata.js'
import { keyIdOf } from '../../src/trust/public-key.js'
import { changeInWords } from '../change-words.js'
import { Age } from '../parts.js'
import { Table } from '../table.js'
import { ifThere, type PackageData } from './package-data.js'
import { PackageFrame } from './package-frame.js'

/** Reads who signed a version, and who allowed them to. Checks the signatures here, not at the node. */
export async function readTrust({ client }: GatewayCaller, { shown, demand }: PackageData) {
  const { metadata, signedFormSha256 } = shown.version
  const { id } = metadata
  const [{ version, publicKeys, accounts, files = [] }, chain, entry] = await Promise.all([
    client.get(id, demand),
    ifThere(client.access.trustChain(id, demand)),
    ifThere(client.log.locate({ id, signedFormSha256 })),
  ])
  const { crypto } = client
  const names = new Map(Object.entries({ ...namesInChain(chain), ...accounts }))
  try {
    const verifier = { verify: crypto.verifySignature.bind(crypto) }
    const signers = verifyVersion(version, publicKeys, verifier, undefined, files)
    return { chain, entry, names, files, signers }
  } catch (error) {
    if (error instanceof MarketplaceError) return { chain, entry, names, files, signers: error }
    throw error
  }
}

/** Returns the accounts that the changes of a chain give keys to, by key id. */
function namesInChain(chain: TrustChain | undefined): Record<string, string> {
  const named = (chain?.links ?? []).flatMap(({ statement }) => {
    const change = readAcceptedChange(statement.text)
    if (change === undefined || !('name' in change) || typeof change.name !== 'string') return []
    const key = ['claimRegistry', 'signIn', 'signInWithSso'].includes(change.action) ? statement : change
    return 'publicKey' in key && key.publicKey !== undefined ? [[keyIdOf(key.publicKey), change.name]] : []
  })
  return Object.fromEntries(named)
}

export function TrustPage({
  data,
  trust: { chain, entry, names, files, signers },
}: {
  readonly data: PackageData
  readonly trust: Awaited<ReturnType<typeof readTrust>>
}) {
  const { version } = data.shown
  const { content, metadata, signatures, signedFormSha256 } = version
  const nameOf = (keyId: string) => names.get(keyId) ?? 'a key without an account'
  const signersOf = (all: typeof signatures) =>
    [...new Set(all.map(({ keyId }) => nameOf(keyId)))].join(' and ')
  const signedBy = <strong>{signersOf(signatures)}</strong>
  const links = (chain?.links ?? []).map(({ index, changedAtMs, statement }) => {
    const change = readAcceptedChange(statement.text)
    return {
      index,
      changedAtMs,
      keyId: keyIdOf(statement.publicKey),
      words: OWN_WORDS[change.action] ?? changeInWords(change),
    }
  })
  return (
    <PackageFrame data={data} part="trust">
      <div class="wide trust">
        <section>
          <h2>Who signed it</h2>
          {signers instanceof MarketplaceError ? (
            <p class="notice">
              <strong>Do not use this version.</strong> {signers.message}
            </p>
          ) : (
            <p>
              Signed by {signedBy}
              {data.shown.isFromJob && ', in a CI job'}.{' '}
              {files.length === 0
                ? 'The signature fits the version and its archive.'
                : 'The signatures fit the version and each of its files.'}
            </p>
          )}
          <Table
            columns={['File', 'Signed by']}
            rows={files.map((file) => [file.name, signersOf(file.signatures)])}
          />
          <Ids
            title="Keys and hashes"
            rows={[
              ...signatures.map(({ keyId }) => [`Key id, ${nameOf(keyId)}`, keyId] as const),
              ...(content === undefined ? [] : [['Archive, SHA-256', content.sha256] as const]),
              ...files.map(({ name, sha256 }) => [`${name}, SHA-256`, sha256] as const),
              ['What was signed, SHA-256', signedFormSha256],
            ]}
          />
        </section>
        {chain !== undefined && (
          <section>
            <h2>Who allowed it</h2>
            {links.length === 0 ? (
              <p>
                No signed change leads from an admin to the signer. The registry had no admin then, or the
                right came from the key that owned the name.
              </p>
            ) : (
              <>
                <ol class="chain">
                  {links.map(({ keyId, words, changedAtMs }) => (
                    <li>
                      <strong>{nameOf(keyId)}</strong> {words} <Age atMs={changedAtMs} />
                    </li>
                  ))}
                  <li>
                    {signedBy} signed {metadata.id.version} <Age atMs={logTimeOf(version)} />
                  </li>
                </ol>
                <Ids
                  title="Keys and log entries"
                  rows={[
                    ...links.map(
                      ({ keyId, words, index }) =>
                        [`${nameOf(keyId)} ${words}`, `key ${keyId}, entry ${index}`] as const,
                    ),
                    ['The publish', `entry ${version.publishedIndex}`],
                  ]}
                />
              </>
            )}
          </section>
        )}
        {entry !== undefined && (
          <section>
            <h2>In the transparency log</h2>
            <p>
              This version is in the list of all changes, which a majority of the nodes has signed. So nobody
              can take it out or change it unseen.
            </p>
            <details>
              <summary>Position and checkpoint</summary>
              <p>It is entry {entry.position} of that list.</p>
              <pre tabIndex={0}>{entry.log.note}</pre>
            </details>
          </section>
        )}
        <section>
          <h2>Check it yourself</h2>
          <p>
            {files.length === 0 ? (
              <>
                <code>ggen-market add</code> checks this again on your machine.
              </>
            ) : (
              'Installers check the hash of each file. Keep the hashes in a lock file, so that they refuse other bytes later.'
            )}
          </p>
        </section>
      </div>
    </PackageFrame>
  )
}

/** Here, the subject of these is the account that they name. */
const OWN_WORDS: Partial<Record<AccessAction, string>> = {
  claimRegistry: 'claimed the registry, and became its first admin',
  acceptInvitation: 'accepted the invitation',
}

function Ids({
  title,
  rows,
}: {
  readonly title: string
  readonly rows: readonly (readonly [name: string, id: string])[]
}) {
  return (
    <details>
      <summary>{title}</summary>
      <dl class="hashes">
        {rows.map(([name, id]) => (
          <>
            <dt>{name}</dt>
            <dd>
              <code>{id}</code>
            </dd>
          </>
        ))}
      </dl>
    </details>
  )
}
