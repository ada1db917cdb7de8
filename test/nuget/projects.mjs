// `dotnet` as people use it. Each function returns the problems that it has found.
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { join } from 'node:path'
import { snupkgOf } from '../../.build/test/integration/pdb-fixture.js'
import { nupkgOf } from '../../.build/test/integration/zip-fixtures.js'
import { duringKills } from '../python/outages.mjs'
import { projectOf } from './dotnet-user.mjs'

export const lacking = (text, ...wanted) =>
  wanted.flatMap((each) => (text.includes(each) ? [] : `no ${JSON.stringify(each)} in: ${text}`))
export const referenceTo = (id, version) => `<PackageReference Include="${id}" Version="${version}" />`

export async function push(user, id, version, more, options = '') {
  user.put({ 'made.nupkg': nupkgOf(id, version, more) })
  return user.dotnet(`nuget push made.nupkg${options}`)
}

/** Restores a project with empty caches. @returns what it prints, and the lock file */
export async function restore(user, id, version, options = '') {
  user.put({
    'app/app.csproj': projectOf(
      '<RestorePackagesWithLockFile>true</RestorePackagesWithLockFile>',
      referenceTo(id, version),
    ),
  })
  user.clearCaches()
  const printed = await user.dotnet(`restore app --force ${options || '--force-evaluate'}`)
  return printed + readFileSync(join(user.project, 'app/packages.lock.json'), 'utf8')
}

export async function packAndUse(author, user) {
  author.put({
    'Acme.Greeter/Acme.Greeter.csproj': projectOf(
      '<Version>1.02.0.0</Version><Description>Greets a quokka</Description>',
    ),
    'Acme.Greeter/Greeter.cs':
      'public static class Greeter { public const string Text = "hello from a package"; }',
  })
  await author.dotnet('pack Acme.Greeter --output out')
  await author.dotnet('nuget push out/*.nupkg')
  await push(author, 'ACME.GREETER', '2.0.0-Beta.1+build')
  user.put({
    'hello/hello.csproj': projectOf(
      '<OutputType>Exe</OutputType><TreatWarningsAsErrors>true</TreatWarningsAsErrors>',
    ),
    'hello/Hello.cs': 'System.Console.Write(Greeter.Text);',
  })
  await user.dotnet('add hello package acme.greeter')
  return [
    ...lacking(await user.dotnet('run --project hello'), 'hello from a package'),
    ...lacking(await user.dotnet('package search quokka --format json'), '"Acme.Greeter"', '"1.2.0"'),
    ...lacking(
      await user.dotnet('package search Acme.Greeter --exact-match --prerelease --format json'),
      '2.0.0-Beta.1',
    ),
  ]
}

export async function floatUnlistAndLock(author, user) {
  await push(author, 'Acme.Leaf', '1.0')
  for (const version of ['1.0', '1.1', '2.0'])
    await push(
      author,
      'Acme.Float',
      version,
      '<dependencies><dependency id="acme.leaf" version="1.0" /></dependencies>',
    )
  const floated = await restore(user, 'Acme.Float', '1.*')
  for (const version of ['1.01', '2.0'])
    await author.dotnet(`nuget delete ACME.FLOAT ${version} --non-interactive --source ggen-market`)
  const locked = await restore(user, 'Acme.Float', '1.*', '--locked-mode')
  user.put({ 'new/new.csproj': projectOf() })
  return [
    ...lacking(floated, '"resolved": "1.1.0"', '"Acme.Leaf"'),
    ...lacking(locked, '"resolved": "1.1.0"'),
    ...lacking(await user.dotnet('add new package Acme.Float'), "version '1.0.0'"),
  ]
}

export async function showRefusals(registry, author, stranger) {
  await push(author, 'Acme.Twice', '1.0')
  const source = `${registry.balancer.address}/nuget/v3/index.json`
  stranger.put({ 'made.snupkg': snupkgOf('Acme.Keyed', '1.0', {}) })
  return [
    ...lacking(await push(author, 'Acme.Twice', '1.0', '').catch(String), '409', 'already'),
    ...lacking(await push(author, 'Acme.Twice', '1.0', '', ' --skip-duplicate'), 'already exists'),
    ...lacking(await push(author, 'Acme.Bad', '1.0', '<open>').catch(String), 'no valid XML'),
    ...lacking(
      await push(stranger, 'Acme.Keyed', '1.0', '', ` --source ${source} --api-key ${registry.token}`),
      'made.snupkg',
      'was pushed',
    ),
  ]
}

export async function auditInRestore(registry, author, user) {
  await push(author, 'Acme.Weak', '1.0')
  const ranges = [{ type: 'ECOSYSTEM', events: [{ introduced: '0' }, { fixed: '1.1' }] }]
  const affected = [{ package: { ecosystem: 'NuGet', name: 'Acme.Weak' }, ranges }]
  user.put({
    'advisory.json': JSON.stringify({
      id: 'TEST-1',
      modified: '2026-01-01T00:00:00Z',
      database_specific: { severity: 'HIGH' },
      affected,
    }),
  })
  await registry.market('import', 'advisories', join(user.project, 'advisory.json'))
  return [
    ...lacking(await restore(user, 'Acme.Weak', '1.0'), 'NU1903', 'TEST-1'),
    ...lacking(
      await user.dotnet('list app package --vulnerable'),
      'has the following vulnerable packages',
      'TEST-1',
    ),
    ...lacking(await user.market('audit', 'app').catch(String), 'TEST-1'),
  ]
}

/** The upstream is a static feed on this machine, whose one package is vulnerable. */
export async function auditByUpstream(registry, user) {
  const files = new Map()
  const server = createServer(({ url }, response) =>
    response.writeHead(files.has(url) ? 200 : 404).end(files.get(url)),
  )
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const base = `http://127.0.0.1:${server.address().port}`
  const url = 'https://advisories.example/UPSTREAM-1'
  const catalogEntry = {
    id: 'Leaky.Web',
    version: '1.0.0',
    vulnerabilities: [{ advisoryUrl: url, severity: '3' }],
  }
  const resources = [
    { '@id': base, '@type': 'RegistrationsBaseUrl' },
    { '@id': `${base}/pages.json`, '@type': 'VulnerabilityInfo/6.7.0' },
  ]
  const documents = {
    '/index.json': { resources },
    '/leaky.web/index.json': { items: [{ items: [{ catalogEntry, packageContent: `${base}/package` }] }] },
    '/pages.json': [{ '@id': `${base}/page.json` }],
    '/page.json': { 'leaky.web': [{ severity: 3, url, versions: '(, 2.0.0)' }] },
  }
  for (const [path, value] of Object.entries(documents)) files.set(path, JSON.stringify(value))
  files.set('/package', nupkgOf('Leaky.Web', '1.0.0'))
  try {
    const options = '--format nuget --private-network --packages leaky.*'
    await registry.market('upstream', 'add', 'leaky', `${base}/index.json`, ...options.split(' '))
    return [
      ...lacking(await restore(user, 'Leaky.Web', '1.0'), 'NU1904', url),
      ...lacking(await user.dotnet('list app package --vulnerable'), 'Critical', url),
    ]
  } finally {
    await registry.market('upstream', 'remove', 'leaky')
    server.close().closeAllConnections()
  }
}

/** @param gitea a feed that is not ours */
export async function useCache(registry, user, gitea) {
  const source = `${gitea.url}/nuget/index.json`
  user.put({ token: gitea.token })
  const tokenFile = join(user.project, 'token')
  const needs =
    '<dependencies><group targetFramework="netstandard2.0"><dependency id="Public.Leaf" version="1.0" /></group></dependencies>'
  for (const nupkg of [
    nupkgOf('Public.Leaf', '1.0.0'),
    nupkgOf('Public.Web', '1.2.0', needs),
    nupkgOf('Public.Web', '1.3.0', needs),
  ]) {
    const answer = await fetch(`${gitea.url}/nuget`, {
      method: 'PUT',
      headers: { authorization: `Bearer ${gitea.token}` },
      body: nupkg,
    })
    if (!answer.ok) return [`Gitea: ${await answer.text()}`]
  }
  await registry.market(
    'upstream',
    'add',
    'gitea',
    source,
    '--format',
    'nuget',
    '--private-network',
    '--token-file',
    tokenFile,
    '--packages',
    'public.*',
  )
  await registry.market(
    'upstream',
    'rule',
    'broken',
    '--packages',
    'nuget:public.web',
    '--versions',
    '[1.3,)',
    '--block',
  )
  const cached = await restore(user, 'Public.Web', '1.*')
  const prefetched = await registry.market(
    'upstream',
    'prefetch',
    join(user.project, 'app/packages.lock.json'),
  )
  await gitea.stop()
  return [
    ...lacking(cached, '"resolved": "1.2.0"', '"Public.Leaf"'),
    ...lacking(prefetched, '2 versions cached'),
    ...lacking(await restore(user, 'Public.Web', '1.*', '--locked-mode'), '"resolved": "1.2.0"'),
  ]
}

export async function workDuringKills(registry, author, user, kills) {
  let last = '1.0.0'
  await push(author, 'Acme.Killed', last)
  const pushing = async (round, attempt) => {
    await attempt('push', () => push(author, 'Acme.Killed', `1.${round + 1}.0`))
    last = `1.${round + 1}.0`
  }
  const restoring = (_, attempt) => attempt('restore', () => restore(user, 'Acme.Killed', `[${last}]`))
  await duringKills(registry.cluster, registry.balancer, kills, [pushing, restoring])
  return lacking(await restore(user, 'Acme.Killed', '*'), `"resolved": "${last}"`)
}
