import { expect, test } from 'vitest'
import type { Upstream } from './upstream.js'
import { isUpstreamPackageName, routeFor } from './upstream-names.js'

test.each([
  ['JSONStream', true],
  ['@a.b/_c', true],
  ['x'.repeat(214), true],
  ['x'.repeat(215), false],
  ['..', false],
  ['@a/..', false],
  ['a/b', false],
  ['a b', false],
  ['a?b', false],
])('%s can be a name elsewhere: %s', (name, isOne) => {
  expect(isUpstreamPackageName('npm', name)).toBe(isOne)
})

const upstream = (name: string, ...packages: string[]) =>
  ({ upstream: name, protocol: 'npm', packages }) as never as Upstream
const upstreams = [
  upstream('alone', '@alone/*'),
  upstream('last', '*'),
  upstream('middle', '*', '@middle/*'),
  upstream('narrow', 'n*'),
  upstream('top', '*'),
]
const groups = [{ group: 'js', members: ['top', 'middle', 'narrow', 'last'], merged: ['both-*'] }] as never

test.each([
  ['in a tie, the order of the group counts', 'web', 'top middle last'],
  ['members before the longest pattern never learn of the name', '@middle/web', 'middle last'],
  ['members after it are asked if they cover the name', 'next', 'narrow last'],
  ['a longer pattern outside the group wins alone', '@alone/web', 'alone'],
])('%s', (_, name, expected) => {
  const route = routeFor({ upstreams, groups }, { protocol: 'npm', name })
  expect([route.upstreams.map((each) => each.upstream).join(' '), route.isMerged]).toEqual([expected, false])
})

test('only names that the admin has written are merged, in no other spelling', () => {
  const isMerged = (name: string) => routeFor({ upstreams, groups }, { protocol: 'npm', name }).isMerged
  expect(['both-a', 'both_a', 'Both-a'].map(isMerged)).toEqual([true, false, false])
})

test('a merged name is asked for at all members that cover it, also before the longest pattern', () => {
  const merging = [{ group: 'js', members: ['top', 'narrow'], merged: ['next'] }] as never
  const route = routeFor({ upstreams, groups: merging }, { protocol: 'npm', name: 'next' })
  expect(route.upstreams.map((each) => each.upstream)).toEqual(['top', 'narrow'])
})
