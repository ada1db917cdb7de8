// Seeded sets of Maven repositories, with the gaps and faults of real ones.
import { hash } from 'node:crypto'
import { elementsOf, pathOf, pomOf } from '../../.build/test/integration/pom-fixture.js'
import { metadataOf, metadataPathOf } from './file-server.mjs'

const ARTIFACTS = 8
const NUMBERED_SNAPSHOT = '3.0-SNAPSHOT'
const BUILDS = ['3.0-20200101.000000-1', '3.0-20200202.000000-2']
const PUBLIC_VERSIONS = ['1.0', '1.9', '1.10', '2.0-SNAPSHOT', NUMBERED_SNAPSHOT]
const PATCHED_VERSION = '1.9-acme'
/** In the order in which a build asks for them. */
const ENDINGS = ['.pom', '.jar', '-notes.txt']
/** What an upstream can have of a version. */
const FILE_SETS = [
  ENDINGS,
  ENDINGS,
  ['.pom', '.jar'],
  ['.pom'],
  ['.pom'],
  ['.jar'],
  ['.jar', '-notes.txt'],
  [],
]

/**
 * @returns `upstreams` in their order, each with its `files` and its `absentStatus`; the `hosted` files and their `patchedNames`;
 * and `questions`, which have every `path` that one of them could have. The question for a file also has the path of its `pom`
 */
export function randomUpstreams(seed) {
  const random = randomOf(seed)
  const names = Array.from({ length: ARTIFACTS }, (_, at) => `org.seed${seed}:lib${at}`)
  const upstreams = Array.from({ length: random.pick([2, 3, 4]) }, (_, at) => ({
    absentStatus: random.pick([404, 404, 401, 409]),
    files: new Map(names.flatMap((name) => [...publicFiles(random, name, `upstream ${at}`)])),
  }))
  const patchedNames = names.filter(() => random.chance(0.3))
  const hosted = new Map(
    patchedNames.flatMap((name) => hostedFiles(name, random.pick([PATCHED_VERSION, '1.9']))),
  )
  return { upstreams, hosted, patchedNames, questions: names.flatMap(questionsAbout) }
}

function randomOf(seed) {
  let draws = 0
  const next = () => hash('sha256', `${seed} ${draws++}`, 'buffer').readUInt32BE() / 2 ** 32
  return {
    chance: (share) => next() < share,
    pick: (choices) => choices[Math.floor(next() * choices.length)],
  }
}

/** Yields the paths and contents of one artifact at one upstream. A content names its `origin`, except for a POM that others have too. */
function* publicFiles(random, name, origin) {
  const versions = PUBLIC_VERSIONS.filter(() => random.chance(0.5))
  if (versions.length > 0 && random.chance(0.8)) yield [metadataPathOf(name), metadataOf(name, versions)]
  for (const version of versions) {
    const build = version === NUMBERED_SNAPSHOT ? random.pick(BUILDS) : version
    if (build !== version) yield [metadataPathOf(name, version), snapshotMetadataOf(name, build)]
    const contents = {
      '.pom': pomOf(`${name}:${version}`, random.chance(0.3) ? `<name>${origin}</name>` : ''),
      '.jar': `classes of ${origin}`,
      '-notes.txt': random.pick(['', `notes of ${origin}`]),
    }
    const endings = random.pick(FILE_SETS)
    for (const ending of endings) {
      const path = pathOf(`${name}:${build}`, ending)
      yield [path, contents[ending]]
      // Without a POM that can be cached, the order of upstreams would depend on which file is stored first.
      const isBesidePom = ending !== '.pom' && endings.includes('.pom')
      if (isBesidePom && random.chance(0.1)) yield [`${path}.sha1`, hash('sha1', 'other bytes')]
    }
  }
}

function hostedFiles(name, version) {
  const id = `${name}:${version}`
  return [
    [pathOf(id, '.pom'), pomOf(id, '<name>patched</name>')],
    [pathOf(id, '.jar'), 'patched classes'],
    [metadataPathOf(name), metadataOf(name, [version])],
  ]
}

function snapshotMetadataOf(name, build) {
  const [, timestamp, number] = build.split('-')
  const updated = timestamp.replace('.', '')
  const files = ['pom', 'jar'].map(
    (extension) =>
      `<snapshotVersion><extension>${extension}</extension><value>${build}</value><updated>${updated}</updated></snapshotVersion>`,
  )
  return `<metadata modelVersion="1.1.0">${elementsOf(`${name}:${NUMBERED_SNAPSHOT}`)}<versioning>
<snapshot><timestamp>${timestamp}</timestamp><buildNumber>${number}</buildNumber></snapshot>
<lastUpdated>${updated}</lastUpdated><snapshotVersions>${files.join('')}</snapshotVersions></versioning></metadata>`
}

function questionsAbout(name) {
  const ids = [...PUBLIC_VERSIONS, ...BUILDS, PATCHED_VERSION].map((version) => `${name}:${version}`)
  return [
    { kind: 'versions', path: metadataPathOf(name) },
    { kind: 'builds', path: metadataPathOf(name, NUMBERED_SNAPSHOT) },
    ...ids.flatMap((id) =>
      ENDINGS.map((ending) => ({ kind: 'file', path: pathOf(id, ending), pom: pathOf(id, '.pom') })),
    ),
  ]
}
