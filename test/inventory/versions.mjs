import { execFileSync } from 'node:child_process'
import { compareDpkgVersions, isDpkgVersion } from '../../.build/src/model/dpkg-version.js'
import { debianSources } from './records.mjs'

const PIECES = [
  '0',
  '1',
  '00',
  '01',
  '9',
  '10',
  '99999999999999999999',
  '.',
  '.',
  '+',
  '~',
  '~',
  '-1',
  'a',
  'Z',
  'rc',
  '+deb12u1',
  'ubuntu',
]

/** Sorts real and generated versions, and lets dpkg judge each with the next. @returns where it disagrees */
export function compareWithDpkg(count) {
  let state = 1
  const pick = (list) => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0
    return list[Math.floor((state / 2 ** 32) * list.length)]
  }
  const real = debianSources().map(([, version]) => version)
  const generated = Array.from({ length: count }, () => {
    const start = pick([pick(real), '0', '1', '1:1', '0:1', '1.0'])
    return start + Array.from({ length: pick([1, 2, 3, 4]) }, () => pick(PIECES)).join('')
  })
  const all = [...real, ...generated]
  const refused = all.filter((version) => !isDpkgVersion(version)).map((version) => `${version} is refused`)
  all.sort(compareDpkgVersions)
  const pairs = all
    .slice(1)
    .map((next, at) => `${all[at]} ${compareDpkgVersions(all[at], next) === 0 ? 'eq' : 'lt'} ${next}`)
  const script =
    'while read -r one order other; do dpkg --compare-versions "$one" "$order" "$other" || echo "not $one $order $other"; done'
  const wrong = execFileSync('sh', ['-c', script], { input: `${pairs.join('\n')}\n`, encoding: 'utf8' })
  return [...refused, ...wrong.split('\n').filter(Boolean)]
}
