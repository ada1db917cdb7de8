import { createPrivateKey, hash, X509Certificate } from 'node:crypto'
import { readFile } from 'node:fs/promises'
import { createSecureContext } from 'node:tls'
import { MarketplaceError } from '../model/error.js'
import { decodeFileText } from '../model/file-text.js'
import type { Logger } from '../runtime/logger.js'
import type { MetricsCollector } from '../runtime/metrics.js'

/** How often the files are read again. Tools for certificates replace them in many ways, and not all can be watched. */
const READ_MS = 10_000
/** A certificate that ends sooner is a warning in the log. */
const ENDING_MS = 14 * 24 * 3_600_000

/** Certificate and key as PEM. */
export interface Certificate {
  readonly cert: string
  readonly key: string
}

export interface CertificatePaths {
  /** The certificate of this node, followed by those of intermediate authorities. */
  readonly certificate: string
  readonly key: string
}

export interface CertificateParts {
  readonly logger: Logger
  readonly metrics: MetricsCollector
  /** Milliseconds since the epoch. */
  readonly nowMs: () => number
}

/** The certificate that this node shows to clients. It is read again when its files change. */
export class CertificateFiles implements AsyncDisposable {
  readonly #timer: NodeJS.Timeout
  #reading: Promise<void> = Promise.resolve()
  /** The last problem that was logged of each kind: of the files, and of the certificate in use. */
  readonly #problems = { files: '', time: '' }
  /** SHA-256 of each certificate that this node has shown since it started, in hex. Proofs of callers name one of them. */
  readonly fingerprints = new Set<string>()

  private constructor(
    private readonly paths: CertificatePaths,
    private readonly parts: CertificateParts,
    private current: Certificate,
  ) {
    this.#judge()
    this.#timer = setInterval(() => {
      this.#reading = this.#reading.then(() => this.reload())
    }, READ_MS)
  }

  /** @throws CONFIG_INVALID if a file cannot be used. An expired certificate can: members and plain clients do not need it. */
  static async open(paths: CertificatePaths, parts: CertificateParts): Promise<CertificateFiles> {
    return new CertificateFiles(paths, parts, await readCertificate(paths))
  }

  /** The newest certificate that could be used. The object changes with it. */
  get certificate(): Certificate {
    return this.current
  }

  /** When it expires, in milliseconds since the epoch. */
  get untilMs(): number {
    return Date.parse(new X509Certificate(this.current.cert).validTo)
  }

  /** Reads the files. If they cannot be used, the certificate stays as it was, and the log says why. */
  async reload(): Promise<void> {
    try {
      const found = await readCertificate(this.paths)
      if (found.cert !== this.current.cert || found.key !== this.current.key) {
        this.#refuseWorse(found)
        this.current = found
        const { validTo, subjectAltName } = new X509Certificate(found.cert)
        this.parts.logger.info({ validTo, names: subjectAltName }, 'read a new certificate for clients')
      }
      this.#problems.files = ''
    } catch (error) {
      if (!(error instanceof MarketplaceError)) throw error
      this.#tell('files', `${error.message}; the node keeps the certificate that it has`, error.help)
    }
    this.#judge()
  }

  async [Symbol.asyncDispose](): Promise<void> {
    clearInterval(this.#timer)
    await this.#reading
  }

  /** A copied old certificate must not replace a good one. @throws CONFIG_INVALID */
  #refuseWorse(found: Certificate): void {
    const nowMs = this.parts.nowMs()
    if (isInForce(found, nowMs) || !isInForce(this.current, nowMs)) return
    const { validFrom, validTo } = new X509Certificate(found.cert)
    throw new MarketplaceError({
      reason: 'CONFIG_INVALID',
      field: 'tls.certificate',
      message: `the new certificate in ${this.paths.certificate} is valid from ${validFrom} to ${validTo}, not now`,
      help: 'replace it by one that is valid, and check the clock of this machine',
    })
  }

  /** Logs if the certificate is not valid now, or not for much longer. */
  #judge(): void {
    const { metrics, nowMs } = this.parts
    const { validFrom, validTo, raw } = new X509Certificate(this.current.cert)
    this.fingerprints.add(hash('sha256', raw, 'hex'))
    const times = { fromMs: Date.parse(validFrom), untilMs: Date.parse(validTo) }
    metrics.gauge(
      'tls_certificate_end_seconds',
      'When the certificate for clients expires, in seconds since the epoch.',
      times.untilMs / 1_000,
    )
    const trouble = certificateTrouble(`the certificate ${this.paths.certificate}`, times, nowMs())
    if (trouble === undefined) this.#problems.time = ''
    else this.#tell('time', trouble.message, trouble.help)
  }

  #tell(kind: 'files' | 'time', problem: string, help: string): void {
    if (problem === this.#problems[kind]) return
    this.#problems[kind] = problem
    this.parts.logger.warn({ help }, problem)
  }
}

/** Why a certificate is refused by clients, or will be soon. */
export interface CertificateTrouble {
  readonly message: string
  readonly help: string
  /** Whether clients still accept it. */
  readonly isValid: boolean
}

/**
 * Judges when a certificate is valid. Returns undefined if it is valid now, and for two weeks more.
 * @param name how messages name it
 * @param times its first and last moment, in milliseconds since the epoch
 */
export function certificateTrouble(
  name: string,
  { fromMs, untilMs }: { readonly fromMs: number; readonly untilMs: number },
  nowMs: number,
): CertificateTrouble | undefined {
  const renew = 'replace the files; the node reads them without a restart'
  const at = (timeMs: number) => new Date(timeMs).toUTCString()
  if (nowMs >= untilMs)
    return {
      message: `${name} expired on ${at(untilMs)}: clients refuse it`,
      help: renew,
      isValid: false,
    }
  if (nowMs < fromMs)
    return {
      message: `${name} is valid only from ${at(fromMs)}: clients refuse it`,
      help: 'check the clock of this machine and of the one that made the certificate',
      isValid: false,
    }
  if (nowMs < untilMs - ENDING_MS) return undefined
  return { message: `${name} expires on ${at(untilMs)}`, help: renew, isValid: true }
}

function isInForce({ cert }: Certificate, nowMs: number): boolean {
  const { validFrom, validTo } = new X509Certificate(cert)
  return Date.parse(validFrom) <= nowMs && nowMs < Date.parse(validTo)
}

/** @throws CONFIG_INVALID if the files are missing, or do not belong together */
export async function readCertificate(paths: CertificatePaths): Promise<Certificate> {
  const cert = await readSetting('tls.certificate', paths.certificate)
  const key = await readSetting('tls.key', paths.key)
  const certificate = parsed(
    'tls.certificate',
    paths.certificate,
    'certificate',
    () => new X509Certificate(cert),
  )
  const secret = parsed('tls.key', paths.key, 'private key without a passphrase', () => createPrivateKey(key))
  if (certificate.checkPrivateKey(secret)) {
    // This also reads the certificates after the first one. A file may be read while it is being written.
    parsed('tls.certificate', paths.certificate, 'chain of certificates that OpenSSL accepts', () =>
      createSecureContext({ cert, key }),
    )
    return { cert, key }
  }
  throw new MarketplaceError({
    reason: 'CONFIG_INVALID',
    field: 'tls.key',
    message: `the key in ${paths.key} does not belong to the first certificate in ${paths.certificate}`,
    help: 'use the key that the certificate was made with. If the file holds several certificates, that of this node comes first',
  })
}

async function readSetting(field: string, path: string): Promise<string> {
  try {
    return decodeFileText(await readFile(path), (why) => new Error(why))
  } catch (cause) {
    throw new MarketplaceError({
      reason: 'CONFIG_INVALID',
      field,
      message: `the file of ${field} cannot be read: ${cause instanceof Error ? cause.message : String(cause)}`,
      help: 'check the path, and that the user of the node may read the file. `ggen-market cluster certificates` makes both files',
      cause,
    })
  }
}

function parsed<T>(field: string, path: string, what: string, parse: () => T): T {
  try {
    return parse()
  } catch (cause) {
    throw new MarketplaceError({
      reason: 'CONFIG_INVALID',
      field,
      message: `${path} holds no ${what} in PEM format`,
      help: `use a file that begins with -----BEGIN ${field === 'tls.key' ? 'PRIVATE KEY' : 'CERTIFICATE'}-----`,
      cause,
    })
  }
}
