// Compares versions and specifiers with Python's `packaging`. It needs `make build`.
// Usage: node test/python/versions.mjs PYTHON [COUNT] [SEED]
import { execFileSync } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { normalPep440, PEP_440 } from '../../dist/formats/pypi/model/pep440.js'
import { isSpecifier, matchesSpecifier } from '../../dist/formats/pypi/model/pep440-specifier.js'

const ORACLE = `
import json, sys
from packaging.specifiers import InvalidSpecifier, SpecifierSet
from packaging.version import InvalidVersion, Version

def parse(text):
    try: return Version(text)
    except InvalidVersion: return None

def matches(specifier, version):
    try: return SpecifierSet(specifier).contains(version, prereleases=True)
    except InvalidSpecifier: return None

texts, pairs = json.load(sys.stdin)
versions = [parse(text) for text in texts]
ranks = {version: at for at, version in enumerate(sorted(set(filter(None, versions))))}
json.dump([[v and [str(v), v.is_prerelease, ranks[v]] for v in versions], [matches(*pair) for pair in pairs]], sys.stdout)
`

function generator(seed) {
  let state = seed
  const random = () => {
    state = (Math.imul(state, 1664525) + 1013904223) >>> 0
    return state / 2 ** 32
  }
  const pick = (...choices) => choices[Math.floor(random() * choices.length)]
  const maybe = (chance, make) => (random() < chance ? make() : '')
  const list = (lengths, make, mark) => Array.from({ length: pick(...lengths) }, make).join(mark)
  // Few different numbers, so that many versions differ in one part only. The last two are equal as doubles.
  const number = () =>
    random() < 0.9
      ? pick('0', '0', '1', '1', '2')
      : pick('00', '01', '9', '10', '2024', '18446744073709551616', '18446744073709551617')
  const mark = () => pick('', '', '.', '-', '_')
  const suffix = (...words) => mark() + pick(...words) + maybe(0.8, () => mark() + number())
  const release = () => maybe(0.1, () => `${number()}!`) + list([1, 2, 2, 3, 3, 5], number, '.')
  const suffixes = () =>
    maybe(0.3, () => suffix('a', 'alpha', 'b', 'beta', 'c', 'rc', 'pre', 'preview')) +
    maybe(0.3, () => pick(`-${number()}`, suffix('post', 'rev', 'r'))) +
    maybe(0.3, () => suffix('dev')) +
    maybe(
      0.2,
      () => `+${list([1, 1, 2, 3], () => pick(number(), 'cpu', 'cu118', '0a', 'z'), pick('.', '-', '_'))}`,
    )
  const damaged = (text) => {
    const at = Math.floor(random() * (text.length + 1))
    return (
      text.slice(0, at) +
      pick('', ...'.-_+!*av0 \t\n\x1c\x85\xa0\ufeff\u0661\u212a\u017f') +
      text.slice(at + pick(0, 1))
    )
  }
  const version = () => {
    const text = maybe(0.05, () => 'v') + release() + suffixes()
    return random() < 0.15 ? damaged(text) : random() < 0.1 ? text.toUpperCase() : text
  }
  const pair = () => {
    const base = release()
    const near = () => (random() < 0.7 ? base + maybe(0.2, () => `.${number()}`) : release())
    const clause = () =>
      pick('==', '!=', '~=', '<', '<=', '>', '>=', '<', '>', '===', pick('=', '')) +
      maybe(0.1, () => ' ') +
      near() +
      pick('', '.*', suffixes(), suffixes(), suffixes())
    return [list([0, 1, 1, 1, 1, 1, 1, 2], clause, pick(',', ', ')), normalPep440(near() + suffixes())]
  }
  return { version, pair }
}

/**
 * @param python a program that can import `packaging` 26.1 or later. Earlier ones exclude more for `<` and `>`.
 * @returns how many of each kind were compared
 * @throws if there are differences, with the first ones
 */
export function compareWithPackaging(python, count = 100_000, seed = 440) {
  const { version, pair } = generator(seed)
  const [texts, pairs] = [Array.from({ length: count }, version), Array.from({ length: count }, pair)]
  const input = JSON.stringify([texts, pairs])
  const [versions, matches] = JSON.parse(execFileSync(python, ['-c', ORACLE], { input, maxBuffer: 2 ** 30 }))
  const differences = []
  const expect = (what, given, ours, theirs) => {
    if (ours !== theirs)
      differences.push(`${what} of ${JSON.stringify(given)}: ${ours}, but packaging says ${theirs}`)
  }
  const valid = texts.flatMap((text, at) => {
    const [ours, [normal, isPrerelease, rank]] = [normalPep440(text), versions[at] ?? []]
    expect('normal form', text, ours, normal)
    if (ours === undefined || normal === undefined) return []
    expect('pre-release', text, PEP_440.isPrerelease(ours), isPrerelease)
    return [{ normal, rank, identity: PEP_440.identity(ours) }]
  })
  // Random pairs, and then neighbours in the order.
  for (const list of [valid, valid.toSorted((a, b) => a.rank - b.rank)])
    for (let at = 1; at < list.length; at++) {
      const [a, b] = [list[at - 1], list[at]]
      expect(
        'order',
        [a.normal, b.normal],
        Math.sign(PEP_440.compare(a.normal, b.normal)),
        Math.sign(a.rank - b.rank),
      )
    }
  const [identities, ranks] = [new Map(), new Map()]
  for (const { normal, rank, identity } of valid) {
    expect('identity', normal, identity, identities.get(rank) ?? identity)
    expect('rank of the identity', normal, ranks.get(identity) ?? rank, rank)
    identities.set(rank, identity)
    ranks.set(identity, rank)
  }
  for (const [at, each] of pairs.entries())
    expect('match', each, isSpecifier(each[0]) ? matchesSpecifier(...each) : null, matches[at])
  if (differences.length > 0)
    throw new Error(
      `${differences.length} differences with seed ${seed}:\n${differences.slice(0, 20).join('\n')}`,
    )
  return {
    versions: count,
    valid: valid.length,
    different: ranks.size,
    specifiers: count,
    matching: matches.filter(Boolean).length,
  }
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const [python = 'python3', ...numbers] = process.argv.slice(2)
  console.log(compareWithPackaging(python, ...numbers.map(Number)))
}
