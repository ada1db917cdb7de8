import { expect, test } from 'vitest'
import { SourceServer } from '../../../cli/moving/source-server.js'
import { NpmSource } from './npm-source.js'

const BASE = 'https://npm.example.org/repository/npm'

test.each([
  ['https://registry.npmjs.org/web/-/web-1.0.0.tgz', `${BASE}/web/-/web-1.0.0.tgz`],
  ['http://registry.npmjs.org/web/-/web-1.0.0.tgz', `${BASE}/web/-/web-1.0.0.tgz`],
  ['http://npm.example.org/web.tgz', 'https://npm.example.org/web.tgz'],
  ['http://files.example.org/web.tgz', 'http://files.example.org/web.tgz'],
  ['https://registry.npmjs.org.example.org/web.tgz', 'https://registry.npmjs.org.example.org/web.tgz'],
])('the archive that a document names as %s is fetched from %s', async (tarball, url) => {
  const server = new SourceServer('npm', BASE)
  const text = JSON.stringify({ versions: { '1.0.0': { dist: { tarball } } } })
  server.document = async (asked) => ({ text, contentType: '', url: asked })
  expect((await new NpmSource(server).read('web')).versions[0]?.archiveUrl).toBe(url)
})
