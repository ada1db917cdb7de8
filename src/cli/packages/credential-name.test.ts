import { expect, it } from 'vitest'
import { looksLikeCredentials } from './credential-name.js'

it.each([
  '.env',
  'a/.env.production',
  'prod.env',
  'certs/server.PEM',
  'own.key',
  '.ssh/config',
  'id_ed25519',
  '.npmrc',
  '.aws/credentials',
  'client_secret.json',
  'my-service-account.json',
  'secrets.yaml',
  'terraform.tfstate',
])('%s looks like credentials', (path) => expect(looksLikeCredentials(path)).toBe(true))

it.each([
  '.env.example',
  'env.ts',
  'src/environment.js',
  'id_rsa.pub',
  'secrets.ts',
  'credentials.example.json',
  'keys.js',
  'README.md',
  'monkey',
  'src/secret/a.js',
])('%s does not', (path) => expect(looksLikeCredentials(path)).toBe(false))
