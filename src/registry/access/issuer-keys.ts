import type { JSONWebKeySet } from 'jose'
import type { Issuer } from '../../access/issuer.js'
import { hasReason, MarketplaceError } from '../../model/error.js'
import { LIMITS } from '../../model/limit.js'
import { quietly } from '../../model/quietly.js'
import type { Clock } from '../../runtime/clock.js'
import type { Outbound } from '../../runtime/outbound/outbound.js'

/** Keys that are older are fetched again, since an issuer may have withdrawn one. */
const FRESH_MS = 10 * 60_000
/** While an issuer cannot be reached, its last keys count for this long. */
const STALE_TTL_MS = 24 * 60 * 60_000
/** Time between two requests to one issuer for keys, however many tokens name an unknown one. */
const PAUSE_MS = 30_000
const TIMEOUT_MS = 10_000
const ANSWER_BYTES_MAX = 512 * 1024

type IssuerPlace = Pick<Issuer, 'issuer' | 'network'>

interface Fetched {
  readonly keys: JSONWebKeySet
  readonly userInfoUrl: string | undefined
  readonly atMs: number
}

/** Fetches the keys with which issuers sign, and remembers them with the address of UserInfo (OpenID Connect Discovery 1.0). */
export class IssuerKeys {
  readonly #fetched = new Map<string, Fetched>()
  readonly #triedMs = new Map<string, number>()
  readonly #underWay = new Map<string, Promise<Fetched>>()

  constructor(private readonly parts: { readonly outbound: Outbound; readonly clock: Clock }) {}

  /**
   * Returns the keys of an issuer.
   * @param after the keys that the caller knows already, if it looks for another one
   * @throws UPSTREAM_FAILED, NOT_ALLOWED if it has a private address, LIMIT_EXCEEDED, VERIFICATION_FAILED
   */
  async find(issuer: Issuer, after?: JSONWebKeySet): Promise<JSONWebKeySet> {
    const { clock } = this.parts
    const name = nameOf(issuer)
    const known = this.#fetched.get(name)
    const ageMs = clock.monotonicMs() - (known?.atMs ?? Number.NEGATIVE_INFINITY)
    if (known !== undefined && known.keys !== after && ageMs < FRESH_MS) return known.keys
    const isPaused = clock.monotonicMs() - (this.#triedMs.get(name) ?? Number.NEGATIVE_INFINITY) < PAUSE_MS
    const underWay = this.#underWay.get(name)
    if (known !== undefined && isPaused && underWay === undefined && ageMs < STALE_TTL_MS) return known.keys
    try {
      return (await (underWay ?? this.#renew(name, issuer))).keys
    } catch (error) {
      if (known !== undefined && ageMs < STALE_TTL_MS) return known.keys
      throw error
    }
  }

  /** Asks for the claims about a person. Returns undefined if the issuer has no UserInfo. @throws as {@link find} */
  async userInfo(
    issuer: Issuer,
    accessToken: string,
  ): Promise<Readonly<Record<string, unknown>> | undefined> {
    await this.find(issuer)
    const url = this.#fetched.get(nameOf(issuer))?.userInfoUrl
    return url === undefined ? undefined : this.#read(issuer, url, accessToken)
  }

  /** Asks an issuer now, and caches nothing. @throws as {@link find}; with its own address in `details.issuer`, if that is another one */
  async try(issuer: IssuerPlace): Promise<JSONWebKeySet> {
    return (await this.#fetch(issuer)).keys
  }

  #renew(name: string, issuer: Issuer): Promise<Fetched> {
    this.#triedMs.set(name, this.parts.clock.monotonicMs())
    const work = this.#fetch(issuer)
      .then((found) => {
        const fetched = { ...found, atMs: this.parts.clock.monotonicMs() }
        this.#fetched.set(name, fetched)
        return fetched
      })
      .finally(() => this.#underWay.delete(name))
    this.#underWay.set(name, work)
    return work
  }

  async #fetch(issuer: IssuerPlace): Promise<Omit<Fetched, 'atMs'>> {
    const address = issuer.issuer.replace(/\/$/, '')
    const about = await this.#read(issuer, `${address}/.well-known/openid-configuration`)
    if (typeof about.issuer !== 'string') throw unexpected(issuer, 'does not describe itself')
    if (about.issuer !== issuer.issuer) throw otherAddress(issuer, about.issuer)
    if (typeof about.jwks_uri !== 'string') throw unexpected(issuer, 'names no address of its keys')
    const { keys } = await this.#read(issuer, about.jwks_uri)
    const userInfoUrl = typeof about.userinfo_endpoint === 'string' ? about.userinfo_endpoint : undefined
    if (Array.isArray(keys)) return { keys: { keys }, userInfoUrl }
    throw unexpected(issuer, 'has no list of keys', 'select a signing key for the client at the issuer')
  }

  async #read(
    issuer: IssuerPlace,
    url: string,
    accessToken?: string,
  ): Promise<Readonly<Record<string, unknown>>> {
    const { status, body } = await this.parts.outbound
      .send({
        method: 'GET',
        url,
        // Kubernetes serves its keys only as the second type (RFC 7517, section 8.5.1).
        headers: {
          accept: 'application/json, application/jwk-set+json',
          ...(accessToken !== undefined && { authorization: `Bearer ${accessToken}` }),
        },
        timeoutMs: TIMEOUT_MS,
        answerBytesMax: ANSWER_BYTES_MAX,
        mayBePrivate: issuer.network === 'private',
      })
      .catch((error: unknown) => {
        const isSilent = hasReason(error, 'UNREACHABLE', 'DEADLINE')
        throw isSilent ? unexpected(issuer, `does not answer: ${error.message}`) : error
      })
    if (status !== 200 && accessToken !== undefined)
      throw unexpected(issuer, `answered with status ${status} at UserInfo`, 'sign in again')
    if (status === 401 || status === 403)
      throw unexpected(
        issuer,
        `answered with status ${status}`,
        'let it show its description and keys to anonymous callers',
      )
    if (status !== 200) throw unexpected(issuer, `answered with status ${status}`)
    const answer: unknown = quietly(() => JSON.parse(new TextDecoder().decode(body)))
    if (typeof answer === 'object' && answer !== null) return answer as Readonly<Record<string, unknown>>
    throw unexpected(issuer, 'did not answer with JSON')
  }
}

function nameOf({ network, issuer }: Issuer): string {
  return `${network} ${issuer}`
}

function otherAddress({ issuer }: IssuerPlace, given: string): MarketplaceError {
  const named = given.slice(0, LIMITS.issuerTextLengthMax).replace(/[^!-~]/g, '?')
  return new MarketplaceError({
    reason: 'UPSTREAM_FAILED',
    message: `the issuer ${issuer} calls itself ${named}`,
    help: `tokens name that address, so an admin must give exactly ${named}`,
    details: { issuer: named },
  })
}

/** Not UNREACHABLE: clients and gateways take that for a node that is down, and hide the message. */
function unexpected(
  { issuer }: IssuerPlace,
  what: string,
  help = 'check its address, and that the nodes can reach it',
): MarketplaceError {
  return new MarketplaceError({
    reason: 'UPSTREAM_FAILED',
    message: `the issuer ${issuer} ${what}`,
    help,
  })
}
