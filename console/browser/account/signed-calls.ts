import { type AccessChange, accessArguments } from '../../../src/access/access-change.js'
import type { ShownIdentity, ShownInvitation } from '../../../src/client/calls/access-answers.js'
import type { DeprecatedVersion } from '../../../src/client/deprecation-range.js'
import { webRandom } from '../../../src/client/transport/web-runtime.js'
import { bytesToBase64, hexToBytes } from '../../../src/model/codec.js'
import type { SignedStatement } from '../../../src/model/command.js'
import { LIMITS } from '../../../src/model/limit.js'
import type { KeyId } from '../../../src/model/metadata.js'
import type { ClusterId } from '../../../src/model/node-id.js'
import type { OwnerScope } from '../../../src/model/owner-scope.js'
import type { PackageRef } from '../../../src/model/package-id.js'
import { newRequestId } from '../../../src/model/request-id.js'
import { authorizationText } from '../../../src/trust/authorization.js'
import { type ImageChange, imageChangeArguments } from '../../../src/trust/image-change.js'
import { type PackageChange, packageChangeArguments } from '../../../src/trust/package-change.js'
import { keyIdOf } from '../../../src/trust/public-key.js'
import { type Change, changeForm, ownerChangeForm } from '../../../src/trust/signed-form.js'
import { type StatementFields, type StatementKind, statementForm } from '../../../src/trust/statement.js'
import type { PackageCalls } from '../../forms/form.js'
import { CERTIFICATE_HEADER, SIGNED_CALL_HEADER } from '../../signed-call-headers.js'
import type { BrowserKey } from './browser-key.js'
import type { Place } from './place.js'

const PROTO_PACKAGE = 'ggen.marketplace.v1'

/** The method that takes each change of a version, and its field for the text. */
const VERSION_CALLS = {
  yank: ['Yank', 'reason'],
  unyank: ['Unyank', undefined],
  deprecate: ['UpdateMetadata', 'deprecated'],
} as const

/** Why the registry refused something. */
export class Refusal extends Error {
  constructor(
    message: string,
    readonly reason: string,
    readonly help: string,
    /** SHA-256 of the certificate that must be signed for, if another one was. */
    readonly certificate: string | undefined,
    readonly details: Readonly<Record<string, string>> = {},
  ) {
    super(message)
  }
}

/** Whether an error says that a key was revoked or has expired. The key of an expired account works again after SSO. */
export function hasEnded(error: unknown): error is Refusal {
  return error instanceof Refusal && error.reason === 'KEY_REVOKED' && !error.details.accountExpiredAt
}

/** The part of an error by the Connect protocol that is used here. */
interface ConnectError {
  readonly message?: string
  readonly details?: readonly {
    readonly debug?: { readonly reason?: string; readonly metadata?: Readonly<Record<string, string>> }
  }[]
}

/** As JSON has it: empty fields are missing. */
type FoundIdentity = Omit<ShownIdentity, 'sso'> & { readonly sso?: Partial<ShownIdentity['sso']> }
export type FoundInvitation = Pick<ShownInvitation, 'keyId' | 'name' | 'inviter' | 'role' | 'scope'> &
  Partial<Pick<ShownInvitation, 'teams' | 'existing'>>

/** Makes calls that the key of this browser signs. The gateway can only pass them on. */
export class SignedCalls implements PackageCalls {
  /** Of the node that the gateway talks to. Absent if their connection needs no encryption. */
  #certificate: string | undefined

  constructor(
    private readonly key: Pick<BrowserKey, 'publicKey' | 'sign'>,
    private readonly place: Place,
  ) {}

  /** Returns the account that the key belongs to. @throws Refusal if the key has ended */
  async findAccount(): Promise<string | undefined> {
    const { account } = await this.#send<{ readonly account?: string }>('WhoAmI', {})
    return account || undefined
  }

  /** Returns the terms if the key is an invitation. @throws Refusal if it has ended */
  async findInvitation(): Promise<FoundInvitation | undefined> {
    return (await this.#send<{ readonly invitation?: FoundInvitation }>('WhoAmI', {})).invitation
  }

  /**
   * Returns the first account that a token of an issuer can sign in to.
   * @param account the name for a new one. Default: that in the token
   * @throws Refusal
   */
  async findIdentity(tokens: IssuedTokens, account = ''): Promise<ShownIdentity | undefined> {
    const { identities: [found] = [] } = await this.#send<{ readonly identities?: readonly FoundIdentity[] }>(
      'FindIdentities',
      { ...tokens, account },
    )
    return found && { ...found, sso: found.sso && { groups: [], first: false, ...found.sso } }
  }

  /** Returns the sealed login token of an account. @throws Refusal */
  async logIn(account: string, proof: Uint8Array): Promise<Uint8Array> {
    const { sealedSeed } = await this.#send<{ readonly sealedSeed: string }>('LogIn', {
      account,
      proof: bytesToBase64(proof),
    })
    return Uint8Array.from(atob(sealedSeed), (each) => each.charCodeAt(0))
  }

  /**
   * Signs a change and makes it.
   * @param proof what goes beside the signed text, which is public
   * @throws Refusal
   */
  async change(
    change: AccessChange,
    proof: Partial<IssuedTokens> & { readonly password?: string } = {},
  ): Promise<void> {
    const signed = await this.#signChange(change.action, accessArguments(change))
    await this.#send('ChangeAccess', { ...signed, ...proof })
  }

  async changePackage(change: PackageChange): Promise<unknown> {
    const signed = await this.#signChange(change.action, packageChangeArguments(change))
    return this.#send('ChangePackage', signed, 'RegistryService')
  }

  async changeImage(change: ImageChange): Promise<unknown> {
    const signed = await this.#signChange(change.action, imageChangeArguments(change))
    return this.#send('ChangeImage', signed, 'ImageService')
  }

  imageTags(repository: string): Promise<{ readonly tag: string; readonly isImmutable?: boolean }[]> {
    return this.#listInRepository(
      'ListImageTags',
      'tags',
      { repository, withDetails: true },
      ({ tag }) => tag,
    )
  }

  imageManifests(repository: string): Promise<{ readonly digest: string; readonly parents?: number }[]> {
    return this.#listInRepository('ListManifests', 'manifests', { repository }, ({ digest }) => digest)
  }

  checkAdvisory(id: string): Promise<unknown> {
    return this.#send('FindAffected', { query: id }, 'InventoryService')
  }

  /** Reads all pages. A repository that is gone has no entries. */
  async #listInRepository<Entry>(
    method: string,
    field: string,
    request: object,
    keyOf: (entry: Entry) => string,
  ): Promise<Entry[]> {
    const all: Entry[] = []
    try {
      for (let hasMore = true; hasMore; ) {
        const last = all.at(-1)
        const page = await this.#send<Record<string, unknown>>(
          method,
          { ...request, after: last && keyOf(last) },
          'ImageService',
        )
        all.push(...((page[field] ?? []) as Entry[]))
        hasMore = page.hasMore === true
      }
    } catch (error) {
      if (!(error instanceof Refusal && error.reason === 'PACKAGE_NOT_FOUND')) throw error
    }
    return all
  }

  async changeVersion(change: Pick<Change, 'action' | 'id' | 'text'>): Promise<unknown> {
    const [method, field] = VERSION_CALLS[change.action]
    const signed = await this.#signForm((moment) => changeForm({ ...change, ...moment }))
    return this.#send(
      method,
      { id: change.id, ...(field && { [field]: change.text }), ...signed },
      'RegistryService',
    )
  }

  async removeOwner(scope: OwnerScope, keyId: KeyId): Promise<unknown> {
    const signed = await this.#signForm((moment) =>
      ownerChangeForm({ action: 'removeOwner', scope, owner: { keyId }, ...moment }),
    )
    return this.#send('RemoveOwner', { scope, ownerKeyId: keyId, ...signed }, 'RegistryService')
  }

  async versionsOf(ref: PackageRef): Promise<DeprecatedVersion[]> {
    const all: DeprecatedVersion[] = []
    let pageToken: string | undefined
    do {
      const asked = { ref, pageSize: LIMITS.pageEntriesMax, pageToken }
      const page: { versions?: DeprecatedVersion[]; nextPageToken?: string } = await this.#send(
        'ListVersions',
        asked,
        'RegistryService',
      )
      all.push(...(page.versions ?? []))
      pageToken = page.nextPageToken
    } while (pageToken)
    return all
  }

  pingWebhook(name: string): Promise<unknown> {
    const requestId = bytesToBase64(hexToBytes(newRequestId(webRandom)))
    return this.#send('PingWebhook', { name, requestId }, 'WebhookService')
  }

  /** Only an admin may, so the call itself is signed. */
  async tryIssuer(issuer: string, privateNetwork: boolean): Promise<readonly string[]> {
    const request = { issuer, ...(privateNetwork && { privateNetwork }) }
    const fields = { action: 'TryIssuer', arguments: request, requestId: newRequestId(webRandom) }
    const { problems = [] } = await this.#withCertificate('call', fields, (authorization) =>
      this.#post<{ readonly problems?: readonly string[] }>('TrustService/TryIssuer', request, authorization),
    )
    return problems
  }

  /**
   * Reads a page that needs more than a session.
   * @param method the call that the gateway makes for the page and that only an admin may make; or `identify`, which proves who reads
   * @param signed its arguments
   */
  async readPage(url: string, method: string, signed: StatementFields['arguments']): Promise<Response> {
    const isProof = method === 'identify'
    const fields = isProof
      ? { action: method }
      : { action: method, arguments: signed, requestId: newRequestId(webRandom) }
    return this.#withCertificate(isProof ? 'proof' : 'call', fields, async (authorization) => {
      const answer = await fetch(url, { headers: { [SIGNED_CALL_HEADER]: authorization }, cache: 'no-store' })
      const certificate = answer.headers.get(CERTIFICATE_HEADER)
      if (certificate === null) return answer
      throw new Refusal(answer.statusText, 'CALLER_UNKNOWN', '', certificate)
    })
  }

  /** Returns the fields of a request that has its signed text. */
  async #signChange(action: string, given: StatementFields['arguments']): Promise<object> {
    const requestId = newRequestId(webRandom)
    const { text, publicKey, signature } = await this.#sign('change', { action, arguments: given, requestId })
    return {
      statement: { text, publicKey: bytesToBase64(publicKey), signature: bytesToBase64(signature) },
      requestId: bytesToBase64(hexToBytes(requestId)),
    }
  }

  /** Returns the fields of a request from which the node rebuilds the signed form. */
  async #signForm(
    form: (moment: Pick<Change, 'clusterId' | 'requestId' | 'signedAtMs'>) => Uint8Array,
  ): Promise<object> {
    const { publicKey } = this.key
    const [requestId, signedAtMs] = [newRequestId(webRandom), Date.now()]
    const value = await this.key.sign(
      form({ clusterId: this.place.clusterId as ClusterId, requestId, signedAtMs }),
    )
    return {
      signedAtMs,
      signature: { keyId: keyIdOf(publicKey), value: bytesToBase64(value) },
      publicKey: bytesToBase64(publicKey),
      requestId: bytesToBase64(hexToBytes(requestId)),
    }
  }

  #send<Answer>(method: string, message: object, service = 'TrustService'): Promise<Answer> {
    return this.#withCertificate('proof', { action: 'identify' }, (authorization) =>
      this.#post<Answer>(`${service}/${method}`, message, authorization),
    )
  }

  async #post<Answer>(path: string, message: object, authorization: string): Promise<Answer> {
    const answer = await fetch(`${this.place.root}${PROTO_PACKAGE}.${path}`, {
      method: 'POST',
      headers: { authorization, 'content-type': 'application/json' },
      body: JSON.stringify(message),
    })
    const json = await answer.json()
    if (answer.ok) return json
    throw refusalIn(json)
  }

  /** Signs, and signs again if the gateway has another connection to the nodes than the signature names. */
  async #withCertificate<Answer>(
    kind: 'proof' | 'call',
    fields: Omit<StatementFields, 'clusterId' | 'signedAtMs'>,
    send: (authorization: string) => Promise<Answer>,
  ): Promise<Answer> {
    const attempt = async () => {
      const statement = await this.#sign(kind, { ...fields, certificate: this.#certificate })
      return send(authorizationText({ kind, statement }))
    }
    try {
      return await attempt()
    } catch (error) {
      if (!(error instanceof Refusal) || error.certificate === undefined) throw error
      this.#certificate = error.certificate
      return attempt()
    }
  }

  async #sign(
    kind: StatementKind,
    fields: Omit<StatementFields, 'clusterId' | 'signedAtMs'>,
  ): Promise<SignedStatement> {
    const clusterId = this.place.clusterId as ClusterId
    const { text, bytes } = statementForm(kind, { ...fields, clusterId, signedAtMs: Date.now() })
    return { text, publicKey: this.key.publicKey, signature: await this.key.sign(bytes) }
  }
}

function refusalIn({ message = 'the gateway gave no reason', details }: ConnectError): Refusal {
  const { reason = '', metadata = {} } = details?.[0]?.debug ?? {}
  return new Refusal(message, reason, metadata.help ?? '', metadata.certificate, metadata)
}

/** What an issuer has answered. A node needs the access token to ask its UserInfo. */
export interface IssuedTokens {
  readonly identityToken: string
  readonly accessToken?: string | undefined
}
