// Maven repositories in a private registry, over HTTP. The real tools are in test/maven, and what all formats share is in format-suite.ts.
import { hash, randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { mkdirSync, writeFileSync } from 'node:fs'
import { createServer, request } from 'node:http'
import type { AddressInfo } from 'node:net'
import { dirname, join } from 'node:path'
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest'
import { THROTTLE_LIMITS, Throttle } from '../../src/gateway/edge/throttle.js'
import { LIMITS } from '../../src/model/limit.js'
import { parsePackageId } from '../../src/model/package-id.js'
import { fileForm, signedFormSha256 } from '../../src/trust/signed-form.js'
import { UPSTREAM_LIMITS } from '../../src/upstream/upstream-client.js'
import { DOCUMENT_LIMITS } from '../../src/upstream/upstream-documents.js'
import { AdminSite } from './admin-site.js'
import { dependingOn, elementsOf, MIT, parentOf, pathOf, pomOf } from './pom-fixture.js'
import { zipOf } from './wheel-fixture.js'

let site: AdminSite
let token = ''

beforeAll(async () => {
  vi.spyOn(DOCUMENT_LIMITS, 'freshMs', 'get').mockReturnValue(0 as never)
  vi.spyOn(UPSTREAM_LIMITS, 'backoffFirstMs', 'get').mockReturnValue(2 as never)
  site = await AdminSite.start(3)
  token = (await site.command('token create uploads --role publisher')).token
})

afterAll(async () => {
  await site?.[Symbol.asyncDispose]()
  vi.restoreAllMocks()
})

const get = (path: string, init?: RequestInit) => site.said(`/maven/${path}`, init)
const basic = () => ({ authorization: `Basic ${btoa(`any:${token}`)}` })
const put = (path: string, body: string | Buffer) =>
  get(path, { method: 'PUT', body: body as BodyInit, headers: basic() })
const putPom = (id: string, ...more: string[]) =>
  put(pathOf(id, '.pom'), pomOf(id.replace(/-\d{8}\.\d{6}-\d+$/, '-SNAPSHOT'), ...more))
const putJar = (id: string, body: string | Buffer = id) => put(pathOf(id, '.jar'), body)
const textsOf = async (path: string, name: string) =>
  Array.from(
    (await get(`${path}/maven-metadata.xml`)).matchAll(new RegExp(`<${name}>([^<]*)`, 'g')),
    ([, text]) => text,
  )

const descriptorOf = (prefix: string, more = '') =>
  zipOf([['META-INF/maven/plugin.xml', `<plugin>${more}<goalPrefix>${prefix}</goalPrefix></plugin>`]])

/** Deploys a plugin, and returns the answer to its jar. */
async function putPlugin(id: string, prefix: string, as = token): Promise<string> {
  const headers = { authorization: `Bearer ${as}` }
  await get(pathOf(id, '.pom'), {
    method: 'PUT',
    body: pomOf(id, '<packaging>maven-plugin</packaging>'),
    headers,
  })
  return get(pathOf(id, '.jar'), { method: 'PUT', body: descriptorOf(prefix) as BodyInit, headers })
}

const tokenFor = async (artifact: string): Promise<string> =>
  (await site.command(`token create one --role publisher --scope maven:${artifact}`)).token

const listing = (...versions: string[]) =>
  `<metadata><versioning><versions>${versions.map((each) => `<version>${each}</version>`).join('')}</versions></versioning></metadata>`

describe('hosted', () => {
  test('a POM after its jar gives the version its metadata, and each file is in the log', async () => {
    const id = 'com.acme:late:1.0'
    expect([await putJar(id), await get(pathOf(id, '.jar'))]).toEqual(['201 ', `200 ${id}`])
    expect(
      await putPom(id, MIT, '<description>a quokka</description>', dependingOn('junit:junit:[4,5)')),
    ).toBe('201 ')
    const shown = JSON.stringify(await site.command('info maven:com.acme:late:1.0'))
    for (const text of ['MIT', 'a quokka', 'maven:junit:junit', '[4,5)']) expect(shown).toContain(text)
    for (const query of ['quokka', 'com.acme:late', 'maven:com.acme:late', 'late'])
      await expect
        .poll(async () => JSON.stringify(await site.command(`search ${query}`)))
        .toContain('"maven:com.acme:late"')
    const late = parsePackageId('maven:com.acme:late@1.0')
    const { version, files = [] } = await site.client.getVerified(late)
    const ofFiles = files.map((file) => ({
      id: late,
      fileName: file.name,
      signedFormSha256: signedFormSha256(fileForm(late, file)),
    }))
    await site.client.log.prove([{ id: late, signedFormSha256: version.signedFormSha256 }, ...ofFiles])
    await site.command('log verify')
    expect(await site.run('cluster verify')).toMatchObject({ code: 0 })
  })

  test('parallel deploys all show in the metadata, whatever copy their clients upload', async () => {
    const versions = ['1.10', '1.0.0', '1.0', '1.9', '2.0-rc1']
    const ids = versions.map((version) => `com.acme:many:${version}`)
    expect(new Set(await Promise.all(ids.flatMap((id) => [putJar(id), putPom(id)])))).toEqual(
      new Set(['201 ']),
    )
    expect(await put('com/acme/many/maven-metadata.xml', '<metadata/>')).toBe('200 ')
    expect(await textsOf('com/acme/many', 'version')).toEqual(['1.0', '1.0.0', '1.9', '1.10', '2.0-rc1'])
    const text = (await get('com/acme/many/maven-metadata.xml')).slice(4)
    for (const algorithm of ['md5', 'sha1', 'sha256', 'sha512'])
      expect(await get(`com/acme/many/maven-metadata.xml.${algorithm}`)).toBe(`200 ${hash(algorithm, text)}`)
    await site.command('yank maven:com.acme:many@1.9')
    expect(await textsOf('com/acme/many', 'version')).not.toContain('1.9')
    expect(await get(pathOf('com.acme:many:1.9', '.jar'))).toMatch(/^200/)
  })

  test('a file never changes, and its checksums are those of its bytes', async () => {
    const [id, bytes] = ['com.acme:fixed:1', randomBytes(2 * LIMITS.inlineFileBytesMax)]
    const path = pathOf(id, '.jar')
    expect([await putJar(id, bytes), await putJar(id, bytes)]).toEqual(['201 ', '200 '])
    const refusal = await site.get(`/maven/${path}`, { method: 'PUT', body: 'other', headers: basic() })
    expect(`${refusal.status} ${refusal.statusText}`).toMatch(/^409 .*publish a higher version/)
    expect(await put(`${path}.sha1`, `${hash('sha1', bytes).toUpperCase()}  fixed-1.jar\n`)).toBe('200 ')
    expect(await put(`${path}.md5`, '0'.repeat(32))).toMatch(/^400 .*the md5 of fixed-1.jar is/)
    expect(await put(`${path}.md5`, '0'.repeat(2_000))).toMatch(/^400 .*at most 1024 bytes/)
    expect(await get(`${path}.md5`)).toBe(`200 ${hash('md5', bytes)}`)
  })

  test.each([
    ['declares entities', `<!DOCTYPE p [<!ENTITY a "b">]>${pomOf('com.acme:bad:1')}`],
    ['unknown encoding', `<?xml version="1.0" encoding="EBCDIC-X"?>${pomOf('com.acme:bad:1')}`],
    ['has the version .*2.*, but its path has 1', pomOf('com.acme:bad:2')],
    ['has the groupId', pomOf('org.other:bad:1')],
    ['no valid XML', pomOf('com.acme:bad:1').slice(0, -5)],
    ['nested too deeply', '<a>'.repeat(100_000)],
    ['the limit for a POM', ' '.repeat(5_000_000)],
  ])('a POM is refused: %s', async (reason, text) => {
    expect(await put(pathOf('com.acme:bad:1', '.pom'), text)).toMatch(new RegExp(`^4\\d\\d .*${reason}`))
    expect(await get('com/acme/bad/maven-metadata.xml')).toMatch(/^404/)
  })

  test.each([
    ['latin1', 'ISO-8859-1'],
    ['utf16le', 'UTF-16'],
  ] as const)('a POM in %s is read, and keeps its bytes', async (encoding, declared) => {
    const id = `com.acme:${encoding}:1`
    const text = `<?xml version="1.0" encoding="${declared}"?>${pomOf(id, '<description>Søren</description>')}`
    expect(await put(pathOf(id, '.pom'), Buffer.from(text, encoding))).toBe('201 ')
    expect(JSON.stringify(await site.command(`info maven:${id}`))).toContain('Søren')
  })

  test('a cut upload stores nothing', async () => {
    const path = pathOf('com.acme:cut:1', '.jar')
    const headers = { ...basic(), 'content-length': 100, expect: '100-continue' }
    const call = request(`${site.gateway.publicUrl}/maven/${path}`, { method: 'PUT', headers }).on(
      'error',
      () => {},
    )
    await once(call, 'continue')
    call.write('half', () => call.destroy())
    await new Promise((resolve) => call.once('close', resolve))
    expect([await get(path), await put(path, 'whole')]).toEqual([expect.stringMatching(/^404/), '201 '])
  })

  test('under a rule for licenses, a jar waits for its POM, which may inherit the license', async () => {
    await site.command('policy set maven:com.strict.* --licenses MIT --require readme')
    const id = 'com.strict:app:1'
    expect([await putJar(id), await get(pathOf(id, '.jar'))]).toEqual(['201 ', expect.stringMatching(/^404/)])
    expect(await putPom(id)).toMatch(/^40\d .*it has no license/)
    expect(await textsOf('com/strict/app', 'version')).toEqual([])
    await putPom('com.strict:parent:1', MIT)
    expect([await putJar(id, 'built again'), await putPom(id, parentOf('com.strict:parent:1'))]).toEqual([
      '201 ',
      '201 ',
    ])
    expect([await get(pathOf(id, '.jar')), await put(pathOf(id, '-sources.jar'), 'x')]).toEqual([
      '200 built again',
      '201 ',
    ])
    // Two of the nodes have not admitted these files, so they verify each leaf before they sign.
    await site.command('log verify')
    expect(await putJar(id, 'a third')).toMatch(/^409/)
    const app = parsePackageId('maven:com.strict:app@1')
    const { files = [] } = await site.client.getVerified(app)
    await site.client.log.prove(
      files.map((file) => ({
        id: app,
        fileName: file.name,
        signedFormSha256: signedFormSha256(fileForm(app, file)),
      })),
    )
    expect(await site.run('cluster verify')).toMatchObject({ code: 0 })
  })

  test('a snapshot stands for its newest whole build, and for the newest file of each classifier', async () => {
    const [first, second] = ['com.acme:snap:1-20260101.120000-1', 'com.acme:snap:1-20260102.120000-1']
    await Promise.all([putPom(first), putJar(first), put(pathOf(first, '-linux.so'), 'x'), putPom(second)])
    const folder = 'com/acme/snap/1-SNAPSHOT'
    expect(await textsOf(folder, 'timestamp')).toEqual(['20260101.120000'])
    await putJar(second)
    expect(await textsOf(folder, 'timestamp')).toEqual(['20260102.120000'])
    expect((await textsOf(folder, 'value')).sort()).toEqual(
      [first, second, second].map((id) => id.split(':')[2]),
    )
    for (const line of ['info', 'takedown --dry-run'])
      expect((await site.run(`${line} maven:com.acme:snap@1-SNAPSHOT`)).json.error.message).toContain(
        '1-20260102.120000-1',
      )
    expect(await textsOf('com/acme/snap', 'version')).toEqual(['1-SNAPSHOT'])
    expect(await get(`${folder}/snap-1-SNAPSHOT.jar`)).toBe(`200 ${second}`)
  })

  test('the files of a snapshot without numbers become builds', async () => {
    const id = 'com.acme:plain:1-SNAPSHOT'
    for (const text of ['one', 'two']) {
      expect([await putPom(id), await putJar(id, text)]).toEqual(['201 ', '201 '])
      expect(await put(pathOf(id, '.jar.sha1'), hash('sha1', text))).toBe('200 ')
    }
    expect(await textsOf('com/acme/plain/1-SNAPSHOT', 'buildNumber')).toEqual(['2'])
    expect(await get(pathOf(id, '.jar'))).toBe('200 two')
    expect(await putJar('com.acme:plain:1.SNAPSHOT')).toMatch(/^400 .*write it like 1.0-SNAPSHOT/)
  })

  test('a snapshot deploy of one file counts once its metadata comes, and the files before it stand in for the rest', async () => {
    const [first, second] = ['com.acme:one:1-20260101.120000-1', 'com.acme:one:1-20260102.120000-2']
    const folder = 'com/acme/one/1-SNAPSHOT'
    await Promise.all([putPom(first), putJar(first), put(pathOf(first, '.module'), '{}')])
    await putJar(second)
    expect(await get(pathOf(second, '.pom'))).toMatch(/^404/)
    const metadata = '<snapshot><timestamp>20260102.120000</timestamp><buildNumber>2</buildNumber></snapshot>'
    for (const _ of [1, 2]) expect(await put(`${folder}/maven-metadata.xml`, metadata)).toBe('200 ')
    expect(await textsOf(folder, 'buildNumber')).toEqual(['2'])
    expect(await textsOf(folder, 'value')).toContain('1-20260102.120000-2')
    expect((await textsOf(folder, 'extension')).sort()).toEqual(['jar', 'module', 'pom'])
    expect(await get(pathOf(second, '.jar'))).toBe(`200 ${second}`)
    expect(await get(pathOf(second, '.pom'))).toBe(await get(pathOf(first, '.pom')))
    expect(await get(pathOf(second, '.module'))).toMatch(/^404/)
  })

  test('a snapshot has no signature of a file that a later build has replaced', async () => {
    const [first, second] = ['com.acme:unsigned:1-20260101.120000-1', 'com.acme:unsigned:1-20260102.120000-2']
    const folder = 'com/acme/unsigned/1-SNAPSHOT'
    for (const ending of ['.jar.asc', '-linux.so.asc', '-linux.so']) await put(pathOf(first, ending), ending)
    await Promise.all([putPom(first), putJar(first)])
    await Promise.all([putPom(second), putJar(second)])
    expect((await textsOf(folder, 'extension')).sort()).toEqual(['jar', 'pom', 'so', 'so.asc'])
    expect(await get(`${folder}/unsigned-1-SNAPSHOT.jar.asc`)).toMatch(/^404/)
    expect(await get(`${folder}/unsigned-1-SNAPSHOT-linux.so.asc`)).toBe('200 -linux.so.asc')
    expect(await get(pathOf(first, '.jar.asc'))).toBe('200 .jar.asc')
    await put(pathOf(second, '.jar.asc'), 'new')
    expect(await textsOf(folder, 'extension')).toContain('jar.asc')
    expect(await get(`${folder}/unsigned-1-SNAPSHOT.jar.asc`)).toBe('200 new')
  })

  test('a jar without a build number counts at once', async () => {
    const id = 'com.acme:curl:1-SNAPSHOT'
    await putPom(id)
    await putJar(id, 'one')
    await putJar(id, 'two')
    expect(await textsOf('com/acme/curl/1-SNAPSHOT', 'buildNumber')).toEqual(['2'])
    const newest = (await textsOf('com/acme/curl/1-SNAPSHOT', 'value')).sort().at(-1)
    expect(await get(pathOf(`com.acme:curl:${newest}`, '.jar'))).toBe('200 two')
  })

  test('a deploy fails at its end if rules hold its files back for want of a POM', async () => {
    await site.command('policy set maven:com.lonely.* --require license')
    expect(await putJar('com.lonely:web:1')).toBe('201 ')
    const ending = () => put('com/lonely/web/maven-metadata.xml', '<release>1</release>')
    expect(await ending()).toMatch(/^4\d\d .*nobody gets its files yet.*generatePom/)
    await putPom('com.lonely:web:1', MIT)
    expect(await ending()).toBe('200 ')
  })

  test.each(['.asc', '.sigstore.json'])(
    'a job that runs again may send a new %s, and the first stays',
    async (ending) => {
      const id = `com.acme:signed:${ending.length}`
      const path = pathOf(id, `.jar${ending}`)
      expect([await putJar(id), await put(path, 'first')]).toEqual(['201 ', '201 '])
      expect([await putJar(id), await put(path, 'second')]).toEqual(['200 ', '200 '])
      expect(await put(`${path}.sha256`, hash('sha256', 'second'))).toBe('200 ')
      expect([await get(path), await get(`${path}.sha1`)]).toEqual([
        '200 first',
        `200 ${hash('sha1', 'first')}`,
      ])
      const outsider = { authorization: `Bearer ${await tokenFor('com.other:web')}` }
      expect(await get(path, { method: 'PUT', body: 'third', headers: outsider })).toMatch(/^403/)
      // No file has this signature, so it is a file like any other.
      await put(pathOf(id, `-notes${ending}`), 'first')
      expect(await put(pathOf(id, `-notes${ending}`), 'second')).toMatch(/^409/)
    },
  )

  test('a refusal tells the way on after a release that broke off, and for the POM from inside a jar', async () => {
    await putJar('com.acme:half:1')
    expect(await putJar('com.acme:half:1', 'built again')).toMatch(
      /^409 .*-rf :MODULE.*yank.*outputTimestamp.*maven-jar-plugin 3\.3/,
    )
    expect(await put(pathOf('com.acme:half:1', '.pom'), pomOf('com.vendor:half:3'))).toMatch(
      /^400 .*-DpomFile/,
    )
  })

  test('a group lists the prefixes of its plugins, also if an artifact has its path', async () => {
    const descriptor = '<plugin><goalPrefix>hello</goalPrefix></plugin>'
    await putJar('com.acme.tools:greeter:1', zipOf([['META-INF/maven/plugin.xml', descriptor]]))
    await putPom('com.acme.tools:greeter:1', '<packaging>maven-plugin</packaging>')
    await putPom('com.acme:tools:7')
    expect([await textsOf('com/acme/tools', 'prefix'), await textsOf('com/acme/tools', 'version')]).toEqual([
      ['hello'],
      ['7'],
    ])
    expect(await get('.meta/prefixes.txt')).toMatch(/^404/)
  })

  test('a token for one artifact cannot take the prefix of another plugin, not even with a later version', async () => {
    const app = await tokenFor('com.taken:app')
    expect(await putPlugin('com.taken:app:1', 'app', app)).toBe('201 ')
    await putPlugin('com.taken:shipper:1', 'ship')
    expect(await putPlugin('com.taken:app:2', 'ship', app)).toMatch(
      /^409 .*another plugin of com.taken has the prefix/,
    )
    expect(await textsOf('com/taken', 'prefix')).toEqual(['app', 'ship'])
    // A jar with all its dependencies can have the descriptor of one of them.
    const body = descriptorOf('ship', '<artifactId>shipper</artifactId>') as BodyInit
    const headers = { authorization: `Bearer ${app}` }
    expect(await get(pathOf('com.taken:app:2', '.jar'), { method: 'PUT', body, headers })).toBe('201 ')
    expect(await textsOf('com/taken', 'artifactId')).toEqual(['shipper'])
  })

  test('a prefix leads to the plugin that had it first, until that is yanked', async () => {
    await putPlugin('com.twice:app:1', 'app')
    for (const id of ['shipper:1', 'app:2', 'shipper:2']) await putPlugin(`com.twice:${id}`, 'ship')
    expect(await textsOf('com/twice', 'artifactId')).toEqual(['shipper'])
    await site.command('yank maven:com.twice:shipper@1')
    expect(await textsOf('com/twice', 'artifactId')).toEqual(['shipper'])
    await site.command('yank maven:com.twice:shipper@2')
    expect(await textsOf('com/twice', 'artifactId')).toEqual(['app'])
  })

  test.each([
    ['1', '1/other-1.pom'],
    ['2', '2/Two_poms-2.pom'],
    ['3', '3/two_poms-3-extra-3.pom'],
    ['4', '4/two-4.pom'],
    ['5-SNAPSHOT', '5-SNAPSHOT/other-5-20260101.120000-1.pom'],
    ['6-SNAPSHOT', '6-SNAPSHOT/other-6-SNAPSHOT.pom'],
  ])('a POM that no build reads does not describe version %s: %s', async (version, path) => {
    const pom = pomOf(`com.acme:two_poms:${version}`, MIT)
    expect(await put(`com/acme/two_poms/${path}`, pom)).toMatch(/^400 .*is not the POM that builds read/)
  })

  test('a POM with a classifier frees no jar from a rule, and both POMs of an sbt plugin must pass it', async () => {
    await site.command('policy set maven:com.second.* --licenses MIT')
    const id = 'com.second:kit_2.12_1.0:1'
    await putJar(id)
    expect(await put(pathOf(id, '-build.pom'), pomOf(id, MIT))).toBe('201 ')
    expect(await get(pathOf(id, '.jar'))).toMatch(/^404/)
    expect(await put('com/second/kit_2.12_1.0/1/kit-1.pom', pomOf('com.second:kit:1', MIT))).toBe('201 ')
    expect(await putPom(id)).toMatch(/^40\d .*it has no license/)
    expect(await putPom(id, MIT)).toBe('201 ')
  })

  test('an outsider learns nothing of a restricted group', async () => {
    await putJar(
      'com.secret:wombat:1',
      zipOf([['META-INF/maven/plugin.xml', '<plugin><goalPrefix>w</goalPrefix></plugin>']]),
    )
    await putPom('com.secret:wombat:1', '<packaging>maven-plugin</packaging>')
    await site.command('access restrict maven:com.secret.*')
    const outsider = (await site.command('token create outsider --service --role reader')).token
    const headers = { authorization: `Bearer ${outsider}` }
    for (const path of [
      '',
      'wombat/',
      'wombat/1/',
      'maven-metadata.xml',
      'wombat/maven-metadata.xml',
      'wombat/1/wombat-1.jar.sha1',
    ])
      expect([await get(`com/secret/${path}`), await get(`com/secret/${path}`, { headers })], path).toEqual([
        expect.stringMatching(/^200/),
        expect.stringMatching(/^404/),
      ])
    expect(await get('com/', { headers })).not.toContain('secret')
  })

  test('requests without credentials are not delayed while a token follows each', async () => {
    const delay = vi.spyOn(Throttle.prototype, 'delay')
    const url = `${site.gateway.publicUrl}/maven/${pathOf('com.acme:late:1.0', '.jar')}`
    const fetchMany = async () => {
      for (let count = 0; count < THROTTLE_LIMITS.burst; count++) {
        const challenge = await fetch(url, { method: 'HEAD' })
        expect(challenge.headers.get('www-authenticate')).toMatch(/^Basic/)
        expect((await fetch(url, { method: 'HEAD', headers: basic() })).status).toBe(200)
      }
    }
    await Promise.all(Array.from({ length: 5 }, fetchMany))
    expect(delay).not.toHaveBeenCalled()
  })

  test('a folder is imported with its snapshots, and with a jar that has no POM', async () => {
    const files = {
      [pathOf('org.old:lone:1', '.jar')]: 'lone',
      [pathOf('org.old:lone:1', '.jar.sha1')]: hash('sha1', 'lone'),
      'org/old/lone/1/_remote.repositories': 'x',
      [pathOf('org.old:lone:2-20200101.000000-4', '.jar')]: 'build',
      [pathOf('org.old:lone:3-SNAPSHOT', '.jar')]: 'local',
      [pathOf('org.old:lone:9', '.jar')]: 'unlisted',
      'org/old/lone/maven-metadata.xml': listing('1', '2-SNAPSHOT', '3-SNAPSHOT'),
      [pathOf('org.old:torn:1', '.jar')]: 'torn',
      [pathOf('org.old:torn:1', '.jar.sha1')]: hash('sha1', 'whole'),
    }
    for (const [path, text] of Object.entries(files)) {
      mkdirSync(dirname(join(site.work, 'old', path)), { recursive: true })
      writeFileSync(join(site.work, 'old', path), text)
    }
    const { json } = await site.run('import registry old --format maven')
    expect(json).toMatchObject({
      published: 4,
      refused: [{ package: 'org.old:torn', reason: 'HASH_MISMATCH' }],
    })
    expect(await textsOf('org/old/lone', 'version')).toEqual(['1', '2-SNAPSHOT', '3-SNAPSHOT'])
    expect(await get(pathOf('org.old:lone:3-SNAPSHOT', '.jar'))).toBe('200 local')
  })
})

describe('cached', () => {
  /** Adds an upstream for the names that begin with `up.`, until the test ends. A file whose path has `young` is from now. */
  async function upstream(name: string, files: Record<string, string>, packages = 'up.*') {
    const state = { asked: [] as string[], status: 0 }
    const server = createServer(({ url = '' }, response) => {
      state.asked.push(url)
      const text = files[url.slice(1)]
      const modified = new Date(url.includes('young') ? Date.now() : 1e12).toUTCString()
      response
        .writeHead(state.status || (text === undefined ? 404 : 200), { 'last-modified': modified })
        .end(text)
    })
    await once(server.listen(0, '127.0.0.1'), 'listening')
    const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
    await site.command(`upstream add ${name} ${url} --format maven --private-network --packages ${packages}`)
    onTestFinished(async () => {
      await site.command(`upstream remove ${name}`)
      server.close().closeAllConnections()
    })
    return state
  }

  async function rule(options: string): Promise<void> {
    await site.command(`upstream rule test --format maven ${options}`)
    onTestFinished(() => site.command('upstream rule test --remove'))
  }

  const release = (id: string, ...more: string[]) => ({
    [pathOf(id, '.pom')]: pomOf(id, ...more),
    [pathOf(id, '.jar')]: id,
  })

  test('each version comes from the first upstream that has it, and an outage is no 404', async () => {
    const first = await upstream('a', release('up.both:x:1'))
    await upstream('b', { ...release('up.both:x:2'), [pathOf('up.both:x:1', '-extra.jar')]: 'planted' })
    for (const id of ['up.both:x:1', 'up.both:x:2']) expect(await get(pathOf(id, '.jar'))).toBe(`200 ${id}`)
    await expect.poll(() => site.cachedBytes('maven', 'up.both:x')).toBe(22)
    expect(await get(pathOf('up.both:x:1', '-extra.jar'))).toMatch(/^404/)
    expect((await site.command('upstream show maven:up.both:x')).versions).toMatchObject([
      { version: '1' },
      { version: '2' },
    ])
    first.status = 500
    expect(await get(pathOf('up.both:x:3', '.jar'))).toMatch(/^503/)
    expect(await get(pathOf('up.both:x:1', '.jar.sha1'))).toBe(`200 ${hash('sha1', 'up.both:x:1')}`)
    expect(await textsOf('up/both/x', 'version')).toEqual(['1', '2'])
  })

  test('a module file that a cached POM announces in vain is missing during an outage too', async () => {
    const marker = '<!-- do_not_remove: published-with-gradle-metadata -->'
    const [lacking, whole] = ['up.marked:x:1', 'up.marked:x:2']
    const poms = { ...release(lacking, marker), ...release(whole, marker) }
    const state = await upstream('a', { ...poms, [pathOf(whole, '.module')]: '{}' })
    for (const id of [lacking, whole]) await get(pathOf(id, '.pom'))
    await expect.poll(() => site.cachedBytes('maven', 'up.marked:x')).toBe(2 * pomOf(whole, marker).length)
    state.status = 500
    expect(await get(pathOf(lacking, '.module'))).toMatch(/^404/)
    expect(await get(pathOf(whole, '.module'))).toMatch(/^503/)
  })

  test('no upstream learns of a reserved group, or of an own artifact', async () => {
    await putPom('up.mine:x:1')
    const { asked } = await upstream('a', {})
    await site.command('upstream reserve maven:up.own.*')
    const paths = ['own/', 'own/x/', 'own/sub/x/1-SNAPSHOT/', 'mine/x/1-SNAPSHOT/'].map(
      (each) => `up/${each}maven-metadata.xml`,
    )
    for (const path of [...paths, pathOf('up.own:x:1', '.jar'), pathOf('up.mine:x:2', '.jar')])
      expect(await get(path), path).toMatch(/^404/)
    expect(asked).toEqual(['/'])
    expect(await putJar('up.theirs:x:1')).toMatch(/^40\d .*upstream reserve 'maven:up.theirs:x'/)
  })

  test('a minimum age hides a version from ranges, and blocks its files', async () => {
    await upstream('a', {
      ...release('up.age:x:1'),
      ...release('up.age:x:2-young'),
      'up/age/x/maven-metadata.xml': listing('1', '2-young'),
    })
    await rule('--min-age 3d')
    expect(await textsOf('up/age/x', 'version')).toEqual(['1'])
    expect(await get(pathOf('up.age:x:1', '.jar'))).toMatch(/^200/)
    expect(await get(pathOf('up.age:x:2-young', '.jar'))).toMatch(/^403 .*at least 3 days old/)
  })

  test('a rule for licenses counts inherited ones, and lets every POM pass', async () => {
    await upstream('a', {
      ...release('up.law:root:1', MIT),
      ...release('up.law:middle:1', parentOf('up.law:root:1')),
      ...release('up.law:child:1', parentOf('up.law:middle:1')),
      ...release('up.law:none:1'),
      ...release('up.law:loop:1', parentOf('up.law:loop:1')),
    })
    await rule('--licenses MIT')
    expect(await get(pathOf('up.law:child:1', '.jar'))).toMatch(/^200/)
    for (const id of ['up.law:none:1', 'up.law:loop:1'])
      expect([await get(pathOf(id, '.pom')), await get(pathOf(id, '.jar'))]).toEqual([
        expect.stringMatching(/^200/),
        expect.stringMatching(/^403 .*license/),
      ])
  })

  test('the catalog has the archetypes of all upstreams, and the own ones that its caller may read', async () => {
    const catalogOf = (...ids: string[]) => {
      const entries = ids.map(
        (id) => `<archetype>${elementsOf(id)}<repository>https://else.example</repository></archetype>`,
      )
      return {
        'archetype-catalog.xml': `<archetype-catalog><archetypes>${entries.join('')}</archetypes></archetype-catalog>`,
      }
    }
    const listed = async (init?: RequestInit) =>
      (await get('archetype-catalog.xml', init))
        .match(/(?<=<(artifactId|version|repository)>)[^<]+/g)
        ?.join(' ')
    for (const id of ['com.acme:starter:1', 'com.veiled:hidden:1'])
      await putPom(id, '<packaging>maven-archetype</packaging>')
    await site.command('access restrict maven:com.veiled.*')
    const outsider = { headers: { authorization: `Bearer ${await tokenFor('com.acme:starter')}` } }
    await expect.poll(() => listed()).toMatch(/^(starter 1 hidden 1|hidden 1 starter 1)$/)
    const first = await upstream('a', catalogOf('up.a:one:1', 'com.acme:starter:99'), '*')
    await upstream('b', catalogOf('up.a:one:1', 'up.b:two:2'), '*')
    expect(await listed(outsider)).toBe('starter 1 one 1 two 2')
    expect(await listed()).toContain('hidden 1')
    const text = (await get('archetype-catalog.xml')).slice(4)
    expect(await get('archetype-catalog.xml.sha1')).toBe(`200 ${hash('sha1', text)}`)
    first.status = 503
    expect(await listed(outsider)).toContain('starter 1')
  })

  test("a plugin of sbt comes from an upstream with Ivy's layout, under the rules for its Maven name", async () => {
    const folder = (version: string) => `up.sbt/kit/scala_2.12/sbt_1.0/${version}`
    const ivyFile = (license: string) => `<ivy-module><info><license name="${license}"/></info></ivy-module>`
    const maven = await upstream('a', {})
    const ivy = await upstream('b', {
      [`${folder('1.0')}/ivys/ivy.xml`]: ivyFile('MIT'),
      [`${folder('1.0')}/jars/kit.jar`]: 'one',
      [`${folder('2.0')}/ivys/ivy.xml`]: ivyFile('GPL-3.0-only'),
      [`${folder('2.0')}/jars/kit.jar`]: 'two',
      'up.sbt/plain_2.12/1.0/ivys/ivy.xml': ivyFile('MIT'),
    })
    await rule('--licenses MIT')
    expect(await get(`${folder('1.0')}/jars/kit.jar`)).toBe('200 one')
    expect(await get(`${folder('1.0')}/jars/kit.jar.sha1`)).toBe(`200 ${hash('sha1', 'one')}`)
    expect(await get(`${folder('2.0')}/jars/kit.jar`)).toMatch(/^403 .*license is not among/)
    expect(await get('up.sbt/plain_2.12/1.0/ivys/ivy.xml')).toBe(`200 ${ivyFile('MIT')}`)
    expect(await get(`${folder('3.0')}/ivys/ivy.xml`)).toMatch(/^404/)
    await site.command('upstream reserve maven:up.secret.*')
    expect(await get('up.secret/kit/scala_2.12/sbt_1.0/1.0/ivys/ivy.xml')).toMatch(/^404/)
    expect([...maven.asked, ...ivy.asked].join()).not.toContain('secret')
    await expect
      .poll(async () => JSON.stringify(await site.command('upstream show maven:up.sbt:kit_2.12_1.0')))
      .toContain('1.0')
    await site.command('takedown maven:up.sbt:kit_2.12_1.0@1.0 --reason malware --yes')
    expect(await get(`${folder('1.0')}/jars/kit.jar`)).toMatch(/^410/)
  })

  test('a blocked range and malware are refused', async () => {
    await upstream('a', {
      ...release('up.bad:x:2.14.1'),
      ...release('up.bad:x:2.17'),
      ...release('up.bad:evil:1'),
    })
    await rule('--packages up.bad:x --versions [2.0-beta9,2.17) --block')
    const affected = [
      {
        package: { ecosystem: 'Maven', name: 'up.bad:evil' },
        ranges: [{ type: 'ECOSYSTEM', events: [{ introduced: '0' }] }],
      },
    ]
    writeFileSync(
      join(site.work, 'mal.json'),
      JSON.stringify({ id: 'MAL-1', modified: '2026-01-01T00:00:00Z', affected }),
    )
    await site.command('import advisories mal.json')
    const statuses = await Promise.all(
      ['x:2.14.1', 'x:2.17', 'evil:1'].map((id) => get(pathOf(`up.bad:${id}`, '.jar'))),
    )
    expect(statuses.map((each) => each.slice(0, 3))).toEqual(['403', '200', '403'])
    const components = [{ purl: 'pkg:maven/up.bad/evil@1?type=jar' }]
    writeFileSync(join(site.work, 'bom.json'), JSON.stringify({ bomFormat: 'CycloneDX', components }))
    expect((await site.run('audit bom.json')).out).toContain('MAL-1')
  })

  const PLUGINS =
    '<metadata><plugins><plugin><prefix>clean</prefix><artifactId>theirs</artifactId></plugin></plugins></metadata>'

  test("an upstream's plugin keeps its prefix in its group, also during an outage", async () => {
    for (const group of ['up.shared', 'up.down']) {
      await putPlugin(`${group}:app:1`, 'clean')
      await putPlugin(`${group}:lint-maven-plugin:1`, 'lint')
    }
    const state = await upstream('a', { 'up/shared/maven-metadata.xml': PLUGINS })
    expect(await textsOf('up/shared', 'artifactId')).toEqual(['theirs', 'lint-maven-plugin'])
    state.status = 500
    expect(await textsOf('up/down', 'artifactId')).toEqual(['lint-maven-plugin'])
  })

  test("only a publisher of the whole group can take a prefix of Maven's default groups", async () => {
    await upstream('a', { 'org/apache/maven/plugins/maven-metadata.xml': PLUGINS }, 'org.*')
    const app = await tokenFor('com.first:app')
    expect(await putPlugin('com.first:app:1', 'clean', app)).toMatch(/^409 .*of org.apache.maven.plugins has/)
    expect(await putPlugin('com.first:app:1', 'tidy', app)).toBe('201 ')
    expect(await putPlugin('com.first:app:2', 'clean')).toBe('201 ')
    expect(await putPlugin('com.first:app:3', 'clean', app)).toBe('201 ')
  })

  test('snapshots and the prefixes of plugins are passed on', async () => {
    const snapshot = '<snapshot><timestamp>20260101.120000</timestamp><buildNumber>2</buildNumber></snapshot>'
    await upstream('a', {
      'up/snap/x/1-SNAPSHOT/maven-metadata.xml': `<metadata><versioning>${snapshot}</versioning></metadata>`,
      'up/snap/maven-metadata.xml':
        '<metadata><plugins><plugin><prefix>p</prefix><artifactId>x</artifactId></plugin></plugins></metadata>',
      'up/tools/all/maven-metadata.xml':
        '<metadata><plugins><plugin><prefix>p</prefix><artifactId>x</artifactId></plugin></plugins></metadata>',
      [pathOf('up.snap:x:1-20260101.120000-2', '.jar')]: 'build',
    })
    const plugins =
      '<metadata><plugins><plugin><prefix>q</prefix><artifactId>y</artifactId></plugin></plugins></metadata>'
    await upstream('b', { 'up/tools/all/maven-metadata.xml': plugins })
    expect(await textsOf('up/snap/x/1-SNAPSHOT', 'buildNumber')).toEqual(['2'])
    // With a list, Maven would not use the number.
    expect(await get('up/snap/x/1-SNAPSHOT/maven-metadata.xml')).not.toContain('snapshotVersions')
    expect(await get(pathOf('up.snap:x:1-20260101.120000-2', '.jar'))).toBe('200 build')
    expect([await textsOf('up/snap', 'prefix'), await textsOf('up/tools/all', 'prefix')]).toEqual([
      ['p'],
      ['p', 'q'],
    ])
  })
})
