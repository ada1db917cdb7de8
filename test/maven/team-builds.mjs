// Builds that worked before `setup`, and the ways of deploying that teams have beside the usual one.
import { hash } from 'node:crypto'
import { once } from 'node:events'
import { existsSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs'
import { createServer } from 'node:http'
import { join } from 'node:path'
import { elementsOf, pathOf, pomOf } from '../../.build/test/integration/pom-fixture.js'
import { zipOf } from '../../.build/test/integration/wheel-fixture.js'
import { check } from '../upstream/checks.mjs'
import { serveFiles } from './file-server.mjs'
import { MAVENS, withPlugin } from './tools.mjs'

const [OLD_MAVEN, MAVEN] = MAVENS
const DEPLOY_PLUGIN = 'org.apache.maven.plugins:maven-deploy-plugin'
const VENDOR_LIBRARY = 'com.vendor:sdk:1.0'
const OLD_PASSWORD = 'of-the-old-one'

const jarWith = (text, more = []) => zipOf([['mark.txt', text], ...more])
const expectIn = (printed, wanted) => (printed.includes(wanted) ? [] : [`no ${wanted} in ${printed}`])

/** Returns the files of a repository with the vendor's library, by their paths. */
function vendorFiles(folder = '') {
  const files = { '.pom': pomOf(VENDOR_LIBRARY), '.jar': jarWith('vendor') }
  return Object.fromEntries(
    Object.entries(files).flatMap(([ending, content]) => [
      [folder + pathOf(VENDOR_LIBRARY, ending), content],
      [folder + pathOf(VENDOR_LIBRARY, `${ending}.sha1`), hash('sha1', content)],
    ]),
  )
}

/** Prints the mark in each jar that Gradle resolves. */
function gradleBuild(repositories, ...ids) {
  return `${repositories}
configurations { needed }
dependencies { ${ids.map((id) => `needed '${id}'`).join('; ')} }
println 'marks: ' + configurations.needed.files.collect { resources.text.fromArchiveEntry(it, 'mark.txt').asString() }.sort()`
}

export async function keepMavenBuilds(newBuilder) {
  for (const [tool, plugin] of [
    [OLD_MAVEN, '3.0.0-M1'],
    [MAVEN, '3.0.0-M1'],
    [MAVEN, '2.8.2'],
  ])
    await check(
      `Maven ${tool} reads a folder, and deploys with version ${plugin} of its plugin`,
      async () => {
        const builder = await newBuilder(tool)
        const pom = pomOf(
          `com.acme:old-plugin:${tool}-${plugin}`,
          '<packaging>pom</packaging>',
          `<repositories><repository><id>lib</id><url>file://${builder.project}/lib</url></repository></repositories>`,
          `<dependencyManagement><dependencies><dependency>${elementsOf(VENDOR_LIBRARY)}<type>pom</type><scope>import</scope></dependency></dependencies></dependencyManagement>`,
          withPlugin(`${DEPLOY_PLUGIN}:${plugin}`),
        )
        builder.put({ ...vendorFiles('lib/'), 'pom.xml': pom })
        return expectIn(await builder.build('deploy'), 'Uploaded to ggen-market')
      },
    )
}

export async function deploySingleFiles(registry, newBuilder) {
  const builder = await newBuilder(MAVEN)
  const deployFile = (id, content, ...options) => {
    const [groupId, artifactId, version] = id.split(':')
    const target = { file: 'a.jar', repositoryId: 'ggen-market', url: `${registry.gateways[0]}/maven/` }
    const properties = Object.entries({ groupId, artifactId, version, packaging: 'jar', ...target })
    builder.put({ 'a.jar': content })
    const words = properties.map(([key, value]) => `-D${key}=${value}`)
    return builder.build(`${DEPLOY_PLUGIN}:3.1.2:deploy-file`, ...words, ...options)
  }
  await check("a vendor's jar gets own coordinates by the way that its refusal names", async () => {
    const id = 'com.acme.third:sdk:1.0'
    const jar = jarWith('third', [['META-INF/maven/com.vendor/sdk/pom.xml', pomOf(VENDOR_LIBRARY)]])
    const refusal = await deployFile(id, jar).then(String, ({ message }) => message)
    builder.put({ 'own.xml': pomOf(id) })
    await deployFile(id, jar, '-DpomFile=own.xml')
    return expectIn(refusal, '-DpomFile')
  })
  await check('Gradle gets a snapshot that was deployed without its POM', async () => {
    const id = 'com.acme:single:1.0-SNAPSHOT'
    await deployFile(id, jarWith('first'))
    await deployFile(id, jarWith('second'), '-DgeneratePom=false')
    const user = await newBuilder('gradle')
    user.put({ 'settings.gradle': '', 'build.gradle': gradleBuild('repositories { mavenCentral() }', id) })
    return expectIn(await user.build('help'), 'marks: [second]')
  })
  await check('Maven finds an own archetype in the catalog', async () => {
    const id = 'com.acme:starter:1.0'
    const jar = zipOf([
      ['META-INF/maven/archetype-metadata.xml', '<archetype-descriptor name="starter"/>'],
      [
        'archetype-resources/pom.xml',
        pomOf(['groupId', 'artifactId', 'version'].map((key) => `\${${key}}`).join(':')),
      ],
    ])
    builder.put({ 'own.xml': pomOf(id, '<packaging>maven-archetype</packaging>') })
    await deployFile(id, jar, '-DpomFile=own.xml')
    const choice = ['-DarchetypeGroupId=com.acme', '-DarchetypeArtifactId=starter']
    const goal = 'org.apache.maven.plugins:maven-archetype-plugin:3.3.1:generate'
    await builder.build(goal, ...choice, '-DgroupId=com.acme', '-DartifactId=new')
    return existsSync(join(builder.project, 'new/pom.xml')) ? [] : ['there is no new project']
  })
}

/** Serves the vendor's library to those who have its password. */
async function startOldRepository() {
  const files = vendorFiles('/')
  const server = createServer(({ url, headers }, response) => {
    const isKnown = headers.authorization === `Basic ${btoa(`ci:${OLD_PASSWORD}`)}`
    if (!isKnown) return response.writeHead(401, { 'www-authenticate': 'Basic realm="old"' }).end()
    response.writeHead(url in files ? 200 : 404).end(files[url])
  })
  await once(server.listen(0, '127.0.0.1').unref(), 'listening')
  return `http://127.0.0.1:${server.address().port}`
}

/** A private registry answers the old password with 401, so such a build fails if the password goes there. It needs `deploySingleFiles`. */
export async function keepGradleLogins(newBuilder) {
  const url = await startOldRepository()
  const builder = await newBuilder('gradle')
  const company = `name = 'company'; url = '${url}'`
  const ways = {
    named: `repositories { maven { ${company}; credentials(PasswordCredentials) } }`,
    late: `repositories { maven { ${company} }; mavenCentral() }
repositories.company.credentials { username = 'ci'; password = '${OLD_PASSWORD}' }`,
    unused: `repositories { mavenCentral(); maven { url = file('lib') }; maven { ${company}; name = 'other'; credentials(PasswordCredentials) } }`,
  }
  await check(
    'Gradle keeps folders and the repositories with a login, and sends the registry no password',
    async () => {
      const own = 'com.acme.third:sdk:1.0'
      builder.put({
        ...vendorFiles('folder/lib/'),
        'settings.gradle': "include 'named', 'late', 'folder', 'unused'",
        'named/build.gradle': gradleBuild(ways.named, VENDOR_LIBRARY, own),
        'late/build.gradle': gradleBuild(ways.late, VENDOR_LIBRARY, own),
        'folder/build.gradle': gradleBuild(
          "repositories { mavenCentral(); maven { url = file('lib') } }",
          VENDOR_LIBRARY,
          own,
        ),
        'unused/build.gradle': ways.unused,
      })
      const printed = await builder.build('help', '-PcompanyUsername=ci', `-PcompanyPassword=${OLD_PASSWORD}`)
      return printed.match(/marks: \[third, vendor\]/g)?.length === 3 ? [] : [printed]
    },
  )
}

const SBT_PLUGIN = `object Greet extends sbt.AutoPlugin {
  override def trigger = allRequirements
  override def projectSettings = Seq(sbt.Keys.description := "hello from a plugin")
}`

/** Lets sbt itself write a repository with Ivy's layout. @returns its files */
async function ivyRepositoryOf(author) {
  const folder = join(author.project, 'ivy')
  author.put({
    'project/build.properties': 'sbt.version=1.10.7',
    'Greet.scala': SBT_PLUGIN,
    'build.sbt': `organization := "org.example"
name := "sbt-greet"
version := "1.0"
sbtPlugin := true
publishMavenStyle := false
Compile / packageDoc / publishArtifact := false
publishTo := Some(Resolver.file("ivy", file("${folder}"))(Resolver.ivyStylePatterns))`,
  })
  await author.build('publish')
  const paths = readdirSync(folder, { recursive: true }).filter((path) =>
    statSync(join(folder, path)).isFile(),
  )
  return new Map(paths.map((path) => [path, readFileSync(join(folder, path))]))
}

export async function keepSbtBuilds(registry, newBuilder) {
  const builder = await newBuilder('sbt')
  const withFolder = `organization := "com.acme"
name := "with-folder"
version := "1.0"
autoScalaLibrary := false
crossPaths := false
resolvers += "lib" at (baseDirectory.value / "lib").toURI.toString
resolvers += "gone" at "https://127.0.0.1:9/"
libraryDependencies += "com.vendor" % "sdk" % "1.0"`
  await check(
    "sbt loads a plugin from an upstream with Ivy's layout, with a runner that reads no options of the user",
    async () => {
      const { url } = await serveFiles(await ivyRepositoryOf(builder))
      await registry.market('upstream', 'add', 'ivy', url, '--format', 'maven', '--private-network')
      // sbt itself is downloaded by now.
      const options = join(builder.home, '.config/sbt/sbtopts')
      for (const path of [options, builder.project]) rmSync(path, { recursive: true })
      builder.put({
        ...vendorFiles('lib/'),
        'project/build.properties': 'sbt.version=1.10.7',
        'project/plugins.sbt': 'addSbtPlugin("org.example" % "sbt-greet" % "1.0")',
        'build.sbt': withFolder,
      })
      const printed = await builder.build('description', 'publish')
      return [...expectIn(printed, 'hello from a plugin'), ...expectIn(printed, 'published with-folder')]
    },
  )
}
