import { execFileSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { startBalancer } from './balancer.mjs'
import { startRegistry } from './registry.mjs'

/**
 * Starts a private registry of three nodes behind a balancer that encrypts.
 * @returns the registry with its `balancer`, and `userEnv`: the variables of somebody who trusts its certificate, and has a token
 */
export async function startTlsRegistry(isUpload) {
  const folder = mkdtempSync(join(tmpdir(), 'ggen-certificate-'))
  process.once('exit', () => rmSync(folder, { recursive: true, force: true }))
  const [key, cert] = [join(folder, 'key.pem'), join(folder, 'cert.pem')]
  const request = 'req -x509 -newkey rsa:2048 -nodes -subj /CN=localhost -addext subjectAltName=DNS:localhost'
  execFileSync(
    'openssl',
    [...request.split(' '), '-addext', 'basicConstraints=CA:FALSE', '-keyout', key, '-out', cert],
    { stdio: 'ignore' },
  )
  const gateways = []
  const balancer = await startBalancer(gateways, isUpload, {
    key: readFileSync(key),
    cert: readFileSync(cert),
  })
  const registry = await startRegistry(3, {}, { GGEN_MARKET_GATEWAY_PUBLIC_URL: balancer.address })
  gateways.push(...registry.gateways)
  const userEnv = {
    SSL_CERT_FILE: cert,
    NODE_EXTRA_CA_CERTS: cert,
    GGEN_MARKET_ENDPOINTS: balancer.address,
    GGEN_MARKET_TOKEN: registry.token,
  }
  return { ...registry, balancer, userEnv }
}
