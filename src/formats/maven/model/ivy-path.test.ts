import { expect, test } from 'vitest'
import { toIvyPath } from './ivy-path.js'
import { manifestOf } from './maven-format.js'
import { parseDownloadPath, parseMavenPath, type VersionFile } from './maven-path.js'

test.each([
  ['com.acme/kit/scala_2.12/sbt_1.0/1.0/jars/kit.jar', 'com.acme:kit_2.12_1.0'],
  ['com.acme/my_kit/scala_2.10/sbt_0.13/1.0-M1/srcs/my_kit-sources.jar', 'com.acme:my_kit_2.10_0.13'],
  ['play/play_2.10/2.1/ivys/ivy.xml', 'play:play_2.10'],
  ['org.scala-sbt/sbt/0.13.18/jars/sbt.jar', 'org.scala-sbt:sbt'],
])('%s is cached as a file of %s, and asked for at its own path', (path, name) => {
  const { folder, file, ...rest } = parseDownloadPath(`${path}.sha1`) as VersionFile
  expect(rest).toEqual({ kind: 'file', name, checksum: 'sha1' })
  expect(toIvyPath(name, `${folder}/${file}`)).toBe(path)
  const descriptor = manifestOf(name, `${folder}/${file}`)
  expect(toIvyPath(name, descriptor)).toBe(path.replace(/\w+\/[^/]+$/, 'ivys/ivy.xml'))
})

test.each([
  'org/apache/ivy/2.5.0/ivy-2.5.0.jar',
  'org/scala-sbt/sbt/1.10.7/sbt-1.10.7.pom',
  'com/acme/web/nightlies/web-nightlies.jar',
  'org/apache/maven/plugins/maven-metadata.xml',
])("%s keeps its meaning in Maven's layout", (path) => {
  expect(parseDownloadPath(path)).toEqual(parseMavenPath(path))
  expect(parseMavenPath(path)).toBeDefined()
  expect(toIvyPath('g:a', path.split('/').slice(-2).join('/'))).toBeUndefined()
})

test.each([
  '../kit/1.0/jars/kit.jar',
  'com.acme/../1.0/jars/kit.jar',
  'com.acme./kit/1.0/jars/kit.jar',
  'com.acme/kit/../jars/kit.jar',
])('%s is no path of a file', (path) => expect(parseDownloadPath(path)).toBeUndefined())
