// The real build tools, and small projects for them.
import { execFileSync } from 'node:child_process'
import { existsSync, mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { dependingOn, elementsOf, pomOf } from '../../.build/test/integration/pom-fixture.js'
import { User } from '../python/user.mjs'
import { CACHE, fileAt } from './upstream.mjs'

export const MAVENS = ['3.8.8', '3.9.9', '4.0.0-rc-5']
/** Short runs start sooner without the optimizing compiler. */
const JAVA_OPTIONS = '-XX:TieredStopAtLevel=1 -XX:+UseSerialGC'

export const mavenHome = (version) => join(CACHE, `apache-maven-${version}`)

export async function installMavens() {
  for (const version of MAVENS.filter((each) => !existsSync(mavenHome(each)))) {
    const input = await fileAt(
      `org/apache/maven/apache-maven/${version}/apache-maven-${version}-bin.tar.gz`,
      true,
    )
    if (input === undefined) throw new Error(`Maven ${version} cannot be downloaded`)
    execFileSync('tar', ['-xz', '-C', CACHE], { input })
  }
}

/** A new user of one tool: `gradle`, `sbt`, or a version of Maven. */
export class Builder extends User {
  constructor(home, tool) {
    const options = `${JAVA_OPTIONS} -Duser.home=${home}`
    super(home, { PATH: '/usr/bin:/bin', JAVA_TOOL_OPTIONS: options })
    this.home = home
    this.tool = tool
    /** As `setup` calls it. */
    this.kind = MAVENS.includes(tool) ? 'maven' : tool
  }

  put(files) {
    for (const [path, text] of Object.entries(files)) {
      mkdirSync(dirname(join(this.project, path)), { recursive: true })
      writeFileSync(join(this.project, path), text)
    }
  }

  build(...args) {
    const { GRADLE = 'gradle', SBT = 'sbt' } = process.env
    if (this.kind === 'gradle') return this.run(GRADLE, '--no-daemon', '--console=plain', ...args)
    if (this.kind === 'sbt')
      return this.run(SBT, '-batch', '-no-colors', '-Dsbt.server.autostart=false', ...args)
    return this.run(
      join(mavenHome(this.tool), 'bin/mvn'),
      '--batch-mode',
      '--strict-checksums',
      '-U',
      ...args,
    )
  }

  /**
   * Deploys a library with one class, whose method `mark` has a name that no other build has.
   * @param uses other libraries as `{ id, mark }`. It compiles only against exactly those builds
   */
  deploy(id, mark, uses = []) {
    const { className, source } = sourceOf(id, mark, uses)
    const [group, name, version] = id.split(':')
    const needs = uses.map((each) => each.id)
    this.put({ [`src/main/java/${className}.java`]: source })
    if (this.kind === 'maven') {
      this.put({ 'pom.xml': pomOf(id, COMPILER, dependingOn(...needs)) })
      return this.build('deploy')
    }
    if (this.kind === 'sbt') {
      const libraries = needs.map((each) => `libraryDependencies += "${each.replaceAll(':', '" % "')}"`)
      const settings = [
        `organization := "${group}"`,
        `name := "${name}"`,
        `version := "${version}"`,
        ...JAVA_ONLY,
      ]
      this.put({
        'build.sbt': [...settings, ...libraries].join('\n'),
        'project/build.properties': 'sbt.version=1.10.7',
      })
      return this.build('publish')
    }
    this.put({
      'settings.gradle': `rootProject.name = '${name}'`,
      'build.gradle': gradleLibrary(group, version, needs),
    })
    return this.build('publish', '--refresh-dependencies')
  }
}

/** Returns the class of a library, whose method `mark` calls those of the libraries that it `uses`. */
export function sourceOf(id, mark, uses = []) {
  const classOf = (each) => each.split(':')[1].replace(/\W/g, '').toUpperCase()
  const calls = uses.map((each) => `${classOf(each.id)}.${each.mark}();`).join(' ')
  const source = `public class ${classOf(id)} { public static void ${mark}() { ${calls} } }`
  return { className: classOf(id), source }
}

const JAVA_ONLY = [
  'crossPaths := false',
  'autoScalaLibrary := false',
  'Compile / packageDoc / publishArtifact := false',
]

export const COMPILER =
  '<properties><maven.compiler.source>17</maven.compiler.source><maven.compiler.target>17</maven.compiler.target></properties>'

export const withPlugin = (id, more = '') =>
  `<build><plugins><plugin>${elementsOf(id)}${more}</plugin></plugins></build>`

function gradleLibrary(group, version, needs) {
  return `plugins { id 'java-library'; id 'maven-publish' }
group = '${group}'
version = '${version}'
repositories { mavenCentral() }
java { withSourcesJar() }
dependencies { ${needs.map((each) => `implementation '${each}'`).join('; ')} }
publishing { publications { library(MavenPublication) { from components.java } } }
`
}
