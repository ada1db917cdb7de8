// A project that needs several upstreams and a patched library, in a registry that is set up as the manual says.
import { execFileSync } from 'node:child_process'
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { pathOf, pomOf } from '../../.build/test/integration/pom-fixture.js'
import { check } from '../upstream/checks.mjs'
import { metadataOf, metadataPathOf, serveFiles } from './file-server.mjs'
import { MAVENS, sourceOf } from './tools.mjs'

const OLD_TOOL = { id: 'org.example:tool:1.0', mark: 'older' }
const NEW_TOOL = { id: 'org.example:tool:2.0', mark: 'newer' }
/** Only the list of the last upstream has a version in this range. */
const TOOL_RANGE = { ...NEW_TOOL, id: 'org.example:tool:[1.5,3)' }
const PUBLIC_PARSER = { id: 'org.example:parser:1.0', mark: 'original' }
const PATCHED_PARSER = { id: 'org.example:parser:1.0-acme', mark: 'patched' }
const WIDGETS = { id: 'org.example:widgets:1.0', mark: 'draw' }

/** Compiles libraries with different names. @returns the files of a repository that has them */
function repositoryOf(libraries, parentFolder) {
  const files = new Map()
  for (const { id, mark } of libraries) {
    const cwd = mkdtempSync(join(parentFolder, 'library-'))
    const { className, source } = sourceOf(id, mark)
    writeFileSync(join(cwd, `${className}.java`), source)
    execFileSync('javac', ['--release', '17', `${className}.java`], { cwd })
    execFileSync('jar', ['cf', 'library.jar', `${className}.class`], { cwd })
    const [, name, version] = /^(.+):(.+)$/.exec(id)
    files.set(pathOf(id, '.jar'), readFileSync(join(cwd, 'library.jar')))
    files.set(pathOf(id, '.pom'), pomOf(id))
    files.set(metadataPathOf(name), metadataOf(name, [version]))
  }
  return files
}

/** @param registry has Central as its only upstream, and has reserved `com.acme` */
export async function buildWithSeveralUpstreams({ cluster, market }, newBuilder) {
  // They are asked in the order of their names, so the 401 comes before the last one.
  const upstreams = {
    google: await serveFiles(repositoryOf([OLD_TOOL, WIDGETS, PUBLIC_PARSER], cluster.folder)),
    jitpack: await serveFiles(new Map(), 401),
    vendor: await serveFiles(repositoryOf([NEW_TOOL], cluster.folder)),
  }
  for (const [name, { url }] of Object.entries(upstreams))
    await market('upstream', 'add', name, url, '--format', 'maven', '--private-network')
  await market('upstream', 'unhide', 'maven:org.example:parser', '--merge')
  const patcher = await newBuilder(MAVENS[1])
  await patcher.deploy(PATCHED_PARSER.id, PATCHED_PARSER.mark)

  for (const tool of [MAVENS[1], 'gradle'])
    await check(
      `${tool} builds with several upstreams, and with a patched and a public version`,
      async () => {
        const builder = await newBuilder(tool)
        await builder.deploy(`com.acme:${builder.kind}-app:1`, 'run', [OLD_TOOL, PUBLIC_PARSER])
        await builder.deploy(`com.acme:${builder.kind}-app:2`, 'run', [TOOL_RANGE, WIDGETS, PATCHED_PARSER])
        return []
      },
    )
  await check('the upstream that answers 401 was asked for a file of a later one', () =>
    upstreams.jitpack.asked.includes(pathOf(NEW_TOOL.id, '.pom')) ? [] : ['it was not'],
  )
  await check('no upstream has heard of the own group or of the patched version', () =>
    Object.values(upstreams).flatMap(({ asked }) => asked.filter((path) => path.includes('acme'))),
  )
}
