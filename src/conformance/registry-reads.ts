import { beforeAll, describe, expect, test, vi } from 'vitest'
import type { Page } from '../interface/answer.js'
import type { Registry } from '../interface/registry.js'
import type { WatchEvent } from '../interface/watch.js'
import { LIMITS } from '../model/limit.js'
import { formatPackageId, packageKey, parsePackageRef } from '../model/package-id.js'
import type { WatchedKind } from '../model/watched-change.js'
import { expectRefusal } from './refusal.js'
import type { RegistrySubject } from './registry-subject.js'
import { metadataOf } from './signed-package.js'
import { HOOK_MS } from './suite.js'

/** Time limit for downloads to appear in the statistics. */
const COUNTED = { timeout: 20_000, interval: 50 }

async function allPages<T>(list: (pageToken: string | undefined) => Promise<Page<T>>): Promise<T[][]> {
  const pages: T[][] = []
  let pageToken: string | undefined
  do {
    const page = await list(pageToken)
    pages.push([...page.entries])
    pageToken = page.nextPageToken
  } while (pageToken !== undefined)
  return pages
}

/** Tests the reads of a registry: lists, requirements, resolutions, watches and statistics. */
export function registryReads(subject: RegistrySubject): void {
  describe('reads', () => {
    const { register, changeOf } = subject
    let registry: Registry

    // Registries count downloads in batches, some seconds after they happen. The other tests run in the meantime.
    beforeAll(async () => {
      ;({ registry } = subject)
      const plain = ['trend/a@1.0.0', 'trend/b@1.0.0', 'trend/b@1.1.0', 'category/none@1.0.0']
      for (const id of plain) await register(id)
      await register('category/web@1.0.0', { categories: ['Web-Servers', 'http'] })
      for (const id of [...plain, 'trend/b@1.1.0', 'category/web@1.0.0'])
        await registry.recordDownload(metadataOf(id).id)
    }, HOOK_MS)

    describe('listing', () => {
      test('the versions of a package are highest first, page by page', async () => {
        for (const version of ['1.0.0', '1.10.0', '1.2.0']) await register(`versions/web@${version}`)
        const ref = parsePackageRef('versions/web')
        const pages = await allPages((pageToken) => registry.listVersions(ref, { pageSize: 2, pageToken }))
        expect(pages.map((page) => page.map(({ id }) => id.version))).toEqual([
          ['1.10.0', '1.2.0'],
          ['1.0.0'],
        ])
        await expectRefusal(registry.listVersions(parsePackageRef('versions/none')), 'PACKAGE_NOT_FOUND')
      })

      test('a page token of nothing is refused', async () => {
        await register('token/web@1.0.0')
        const ref = parsePackageRef('token/web')
        await expectRefusal(registry.listVersions(ref, { pageToken: 'bm90aGluZw' }), 'PAGE_TOKEN_INVALID')
      })

      test('a namespace’s packages come by name, page by page', async () => {
        for (const each of ['c', 'a', 'b']) await register(`listed/${each}@1.0.0`)
        const { namespace } = parsePackageRef('listed/a')
        const pages = await allPages((pageToken) =>
          registry.listPackages(namespace, { pageSize: 2, pageToken }),
        )
        expect(pages.flat().map(({ id }) => packageKey(id))).toEqual(['listed/a', 'listed/b', 'listed/c'])
        expect(pages[0]).toHaveLength(2)
      })

      test('packages are found by an author’s name and mail address', async () => {
        await register('authors/web@1.0.0', { authors: ['Ada Conformance <ada@conformance.example>'] })
        for (const author of ['ada conformance', 'ada@conformance.example']) {
          const { entries } = await registry.listByAuthor(author)
          expect(entries.map(({ id }) => packageKey(id))).toEqual(['authors/web'])
        }
      })

      test('who depends on a package is listed, by what the latest version says', async () => {
        const on = { ...parsePackageRef('dependents/base'), requirement: '^1.0.0', kind: 'normal' as const }
        await register('dependents/user@1.0.0', { dependencies: [on] })
        await register('dependents/former@1.0.0', { dependencies: [on] })
        await register('dependents/former@2.0.0')
        const pages = await allPages((pageToken) =>
          registry.listDependents(parsePackageRef('dependents/base'), { pageToken }),
        )
        expect(pages.flat().map(({ id }) => packageKey(id))).toEqual(['dependents/user'])
      })

      test('what was published last comes first among the recent', async () => {
        await register('recent/old@1.0.0')
        await register('recent/new@1.0.0')
        const { entries } = await registry.listRecent({ pageSize: 2 })
        expect(entries.map(({ id }) => formatPackageId(id))).toEqual(['recent/new@1.0.0', 'recent/old@1.0.0'])
      })
    })

    describe('a requirement', () => {
      test('means the highest version that meets it', async () => {
        for (const version of ['1.0.0', '1.5.0', '2.0.0']) await register(`resolve/web@${version}`)
        const ref = parsePackageRef('resolve/web')
        const resolved = async (requirement: string) =>
          (await registry.resolveVersion(ref, requirement)).version.id.version
        expect(await resolved('^1.0.0')).toBe('1.5.0')
        expect(await resolved('1.0.0')).toBe('1.5.0')
        expect(await resolved('')).toBe('2.0.0')
        await expectRefusal(registry.resolveVersion(ref, '^3'), 'VERSION_NOT_FOUND')
        await expectRefusal(registry.resolveVersion(ref, 'newest please'), 'INVALID_REQUIREMENT')
      })
    })

    describe('a resolution', () => {
      const needs = (name: string, requirement: string) => ({
        dependencies: [{ ...parsePackageRef(name), requirement, kind: 'normal' as const }],
      })

      test('answers with all that is needed, in the order of installing', async () => {
        for (const version of ['1.0.0', '1.1.0', '2.0.0']) await register(`tree/log@${version}`)
        await register('tree/web@1.0.0', needs('tree/log', '^1.0.0'))
        const { index } = await register('tree/app@1.0.0', needs('tree/web', '*'))
        const roots = [{ ref: parsePackageRef('tree/app'), requirement: '' }]
        const answer = await registry.resolveDependencies({ roots })
        expect(answer.packages.map(({ version }) => formatPackageId(version.id))).toEqual([
          'tree/log@1.1.0',
          'tree/web@1.0.0',
          'tree/app@1.0.0',
        ])
        expect(answer.index).toBeGreaterThanOrEqual(index)
        const locked = [metadataOf('tree/log@1.0.0').id]
        const kept = await registry.resolveDependencies({ roots, locked })
        expect(kept.packages[0]).toMatchObject({ choice: 'locked', version: { id: { version: '1.0.0' } } })
      })

      test('without an answer is refused', async () => {
        await register('torn/web@1.0.0', needs('torn/ghost', '^1.0.0'))
        const torn = [{ ref: parsePackageRef('torn/web'), requirement: '' }]
        await expectRefusal(registry.resolveDependencies({ roots: torn }), 'DEPENDENCY_CONFLICT')
        const unknown = [{ ref: parsePackageRef('torn/ghost'), requirement: '' }]
        await expectRefusal(registry.resolveDependencies({ roots: unknown }), 'PACKAGE_NOT_FOUND')
        await expectRefusal(registry.resolveDependencies({ roots: [] }), 'INVALID_ARGUMENT')
      })
    })

    describe('a read', () => {
      test('that asks for an index gets at least that', async () => {
        const { index, historyId } = await register('index/web@1.0.0')
        const ref = parsePackageRef('index/web')
        for (const consistency of ['linearizable', 'stale'] as const) {
          const answer = await registry.get(ref, { minIndex: index, historyId, consistency })
          expect(answer.index).toBeGreaterThanOrEqual(index)
        }
      })

      test('that names another history is refused', async () => {
        await register('history/web@1.0.0')
        const demand = { minIndex: 1, historyId: 'ee'.repeat(16) }
        await expectRefusal(registry.get(parsePackageRef('history/web'), demand), 'HISTORY_MISMATCH')
      })
    })

    describe('a watch', () => {
      const told = (event: WatchEvent) =>
        event.type === 'changes'
          ? event.changes.map(
              (change) => `${change.kind} ${'id' in change ? formatPackageId(change.id) : ''}`,
            )
          : []

      test('tells each change once, in order, and goes on after any of them', async () => {
        const begin = await register('watched/web@1.0.0')
        const ended = new AbortController()
        const { namespace } = parsePackageRef('watched/web')
        const only = {
          namespaces: namespace === undefined ? [] : [namespace],
          signal: ended.signal,
          progressMs: 100,
        }
        const events = registry.watch({ from: begin, ...only })
        await register('watched/web@1.1.0')
        await register('watched-elsewhere/web@1.0.0')
        await registry.yank(changeOf('yank', 'watched/web@1.1.0'))
        const seen: WatchEvent[] = []
        for await (const event of events) {
          if (event.type === 'changes') seen.push(event)
          if (seen.length === 2) break
        }
        expect(seen.flatMap(told)).toEqual(['published watched/web@1.1.0', 'yanked watched/web@1.1.0'])
        const again = registry.watch({ from: seen[0] ?? begin, ...only })
        for await (const event of again) {
          if (event.type !== 'changes') continue
          expect(told(event)).toEqual(['yanked watched/web@1.1.0'])
          break
        }
        ended.abort()
      })

      test('begins with all there is, where it is asked to, and ends quietly when it is not wanted any more', async () => {
        await register('existing/one@1.0.0')
        await register('existing/two@1.0.0')
        const ended = new AbortController()
        const { namespace } = parsePackageRef('existing/one')
        const namespaces = namespace === undefined ? [] : [namespace]
        const found: string[] = []
        for await (const event of registry.watch({ from: 'existing', namespaces, signal: ended.signal })) {
          if (event.type !== 'existing') continue
          found.push(...event.versions.map(({ id }) => formatPackageId(id)))
          if (event.complete) ended.abort()
        }
        expect(found).toEqual(['existing/one@1.0.0', 'existing/two@1.0.0'])
      })

      test('of another history is refused', async () => {
        const from = { index: 1, historyId: 'ee'.repeat(16) }
        await expectRefusal(registry.watch({ from }).next(), 'HISTORY_MISMATCH')
      })

      test('for a kind of change that there is not is refused, rather than silent for ever', async () => {
        const kinds = ['yanked', 'renamed'] as WatchedKind[]
        await expectRefusal(registry.watch({ kinds }).next(), 'INVALID_ARGUMENT')
      })
    })

    describe('counts', () => {
      test('are of packages and versions, yanked ones included', async () => {
        const before = await registry.getStats()
        await register('counted/web@1.0.0')
        await register('counted/web@1.1.0')
        await registry.yank(changeOf('yank', 'counted/web@1.1.0'))
        const after = await registry.getStats()
        expect(after.packages - before.packages).toBe(1)
        expect(after.versions - before.versions).toBe(2)
        expect(await registry.getStats(parsePackageRef('counted/web'))).toMatchObject({ versions: 2 })
        await expectRefusal(registry.getStats(parsePackageRef('counted/none')), 'PACKAGE_NOT_FOUND')
      })

      test('take downloads of what is there', async () => {
        await register('downloaded/web@1.0.0')
        const known = metadataOf('downloaded/web@1.0.0').id
        const missing = metadataOf('downloaded/web@9.0.0').id
        const { index } = await registry.recordDownload(known, [missing])
        expect(index).toBeGreaterThan(0)
        const tooMany = Array(LIMITS.downloadsInCallMax).fill(known)
        await expectRefusal(registry.recordDownload(known, tooMany), 'LIMIT_EXCEEDED')
        await expectRefusal(registry.recordDownload(missing, [known]), 'VERSION_NOT_FOUND')
        await vi.waitFor(
          async () => expect((await registry.getStats(parsePackageRef('downloaded/web'))).downloads).toBe(2),
          COUNTED,
        )
      })

      test('tell downloads by version and day, and rank packages by them, once they are counted', async () => {
        const ref = parsePackageRef('trend/b')
        const { days, versionDownloads } = await vi.waitFor(async () => {
          const stats = await registry.getStats(ref)
          expect(stats.downloads).toBe(3)
          return stats
        }, COUNTED)
        expect(days).toEqual([{ date: expect.stringMatching(/^\d{4}-\d\d-\d\d$/), downloads: 3 }])
        expect(versionDownloads).toEqual([
          { version: '1.1.0', downloads: 2 },
          { version: '1.0.0', downloads: 1 },
        ])
        const first = await registry.listTrending({ pageSize: 1 })
        expect(first.entries).toMatchObject([
          { summary: { id: metadataOf('trend/b@1.1.0').id }, downloads: 3 },
        ])
        const { entries } = await registry.listTrending({ pageSize: 100, pageToken: first.nextPageToken })
        const names = entries.map(({ summary }) => packageKey(summary.id))
        expect(names).toContain('trend/a')
        expect(names).not.toContain('trend/b')
        await expectRefusal(registry.listTrending({ days: 91 }), 'INVALID_ARGUMENT')
      })

      test('rank the packages of one category apart, whatever its case', async () => {
        await vi.waitFor(async () => {
          const { entries } = await registry.listTrending({ category: 'web-servers' })
          expect(entries.map(({ summary }) => packageKey(summary.id))).toEqual(['category/web'])
        }, COUNTED)
        const all = await registry.listTrending({ pageSize: 1 })
        const token = registry.listTrending({ category: 'http', pageToken: all.nextPageToken })
        await expectRefusal(token, 'PAGE_TOKEN_INVALID')
      })
    })

    describe('a check for updates', () => {
      test('tells of each what it is now, what its requirement admits and what is latest, in order', async () => {
        for (const version of ['1.0.0', '1.1.0', '2.0.0']) await register(`stale/web@${version}`)
        await registry.yank(changeOf('yank', 'stale/web@1.0.0', 'broken'))
        const { updates, index } = await registry.checkUpdates([
          { id: metadataOf('stale/none@1.0.0').id, requirement: '' },
          { id: metadataOf('stale/web@1.0.0').id, requirement: '^1.0.0' },
        ])
        expect(index).toBeGreaterThan(0)
        expect(updates).toHaveLength(2)
        expect(updates[0]?.latest).toBeUndefined()
        expect(updates[1]).toMatchObject({
          installed: { yanked: true, yankReason: 'broken' },
          wanted: { id: { version: '1.1.0' } },
          latest: { id: { version: '2.0.0' } },
        })
        const bad = registry.checkUpdates([{ id: metadataOf('stale/web@1.0.0').id, requirement: 'newest' }])
        await expectRefusal(bad, 'INVALID_REQUIREMENT')
      })

      test('takes however many', async () => {
        await register('stale/many@1.0.0')
        const many = Array.from({ length: 600 }, () => ({
          id: metadataOf('stale/many@1.0.0').id,
          requirement: '',
        }))
        expect((await registry.checkUpdates(many)).updates).toHaveLength(600)
      })
    })
  })
}
