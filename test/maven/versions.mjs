// Compares the order of versions with that of Maven's own class.
import { execFileSync } from 'node:child_process'
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { compareMavenVersions } from '../../.build/src/formats/maven/model/version-order.js'
import { mavenHome } from './tools.mjs'
import { CACHE } from './upstream.mjs'

const ORACLE = `import org.apache.maven.artifact.versioning.ComparableVersion;
public class Order {
  public static void main(String[] args) throws Exception {
    var out = new StringBuilder();
    for (var line : new String(System.in.readAllBytes()).split("\\n")) {
      var pair = line.split(" ");
      out.append(Integer.signum(new ComparableVersion(pair[0]).compareTo(new ComparableVersion(pair[1])))).append("\\n");
    }
    System.out.print(out);
  }
}`

const WORDS =
  '0 0 00 1 1 2 10 007 99999999999999999999 a b m alpha Beta M RC cr SNAPSHOT ga Final release sp jre x _ +'.split(
    ' ',
  )
const BETWEEN = ['.', '.', '-', '-', '', '..', '-.']

/** @returns the pairs that are ordered in another way */
export function compareWithMaven(count) {
  let seed = 1
  const pick = (list) => {
    seed = (seed * 48_271) % 2_147_483_647
    return list[seed % list.length]
  }
  const more = (start) =>
    start + Array.from({ length: pick([0, 1, 1, 2, 3]) }, () => pick(BETWEEN) + pick(WORDS)).join('')
  const real = realVersions()
  const pairs = Array.from({ length: count }, (_, at) => {
    if (at % 4 === 0) return [pick(real), pick(real)]
    // Versions with the same start differ late.
    const start = at % 4 === 1 ? pick(real) : more(pick(WORDS))
    return [more(start), more(start)]
  })
  const folder = mkdtempSync(join(tmpdir(), 'maven-order-'))
  writeFileSync(join(folder, 'Order.java'), ORACLE)
  const input = pairs.map((pair) => pair.join(' ')).join('\n')
  const args = ['-cp', join(mavenHome('3.9.9'), 'lib/*'), join(folder, 'Order.java')]
  const expected = execFileSync('java', args, { input, encoding: 'utf8' }).split('\n')
  rmSync(folder, { recursive: true })
  console.log(`    ${real.length} real versions, ${new Set(pairs.flat()).size} in all`)
  return pairs.flatMap((pair, at) =>
    Math.sign(compareMavenVersions(...pair)) === Number(expected[at])
      ? []
      : `${pair.join(' and ')}: Maven says ${expected[at]}`,
  )
}

/** Those that the POMs and the metadata of the local repository name. */
function realVersions() {
  const root = join(CACHE, 'repository')
  const files = readdirSync(root, { recursive: true }).filter((path) => /\.(pom|xml)$/.test(path))
  const named = files.flatMap((path) => [
    ...readFileSync(join(root, path), 'latin1').matchAll(/version>(\w[\w.+-]*)</gi),
  ])
  return [...new Set(named.map(([, version]) => version))].sort()
}
