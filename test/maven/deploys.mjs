// What each tool deploys, the next one builds with.
import { pomOf } from '../../.build/test/integration/pom-fixture.js'
import { startBalancer } from '../python/balancer.mjs'
import { duringKills } from '../python/outages.mjs'
import { COMPILER, MAVENS, withPlugin } from './tools.mjs'

export const TOOLS = [...MAVENS, 'gradle', 'sbt']

/** @param newBuilder returns a user whose tool is set up */
export async function deployInTurn(newBuilder, check) {
  let uses = []
  for (const [at, tool] of TOOLS.entries())
    await check(
      `${tool} deploys a snapshot twice and a release, and builds with those of the tool before`,
      async () => {
        const builder = await newBuilder(tool)
        const [snapshot, release] = [`com.acme:snap${at}:1.0-SNAPSHOT`, `com.acme:release${at}:1.0`]
        await builder.deploy(snapshot, 'first')
        await builder.deploy(snapshot, 'second', uses)
        await builder.run('rm', '-r', 'src')
        await builder.deploy(release, 'only')
        uses = [
          { id: snapshot, mark: 'second' },
          { id: release, mark: 'only' },
        ]
        const refusal = await builder.deploy(release, 'other').then(String, ({ message }) => message)
        // Maven 4 prints only the status, and sbt looks for the file first.
        const expected = ['4.0.0-rc-5', 'sbt'].includes(tool)
          ? /409|destination file exists/
          : /publish a higher version/
        return expected.test(refusal) ? [] : [`other bytes for a release gave: ${refusal}`]
      },
    )
  await check('Maven builds with those of sbt', async () => {
    await (await newBuilder(MAVENS[1])).deploy('com.acme:last:1.0', 'only', uses)
    return []
  })
}

const MOJO = `package acme;
@org.apache.maven.plugins.annotations.Mojo(name = "greet", requiresProject = false)
public class Greet extends org.apache.maven.plugin.AbstractMojo { public void execute() { getLog().info("hello from a plugin"); } }`

export async function useMavenPlugin(newBuilder) {
  const author = await newBuilder(MAVENS[1])
  const provided = (group, artifact, version) =>
    `<dependency><groupId>${group}</groupId><artifactId>${artifact}</artifactId><version>${version}</version><scope>provided</scope></dependency>`
  const needs =
    provided('org.apache.maven', 'maven-plugin-api', '3.9.9') +
    provided('org.apache.maven.plugin-tools', 'maven-plugin-annotations', '3.13.1')
  const prefix = withPlugin(
    'org.apache.maven.plugins:maven-plugin-plugin:3.13.1',
    '<configuration><goalPrefix>hi</goalPrefix></configuration>',
  )
  const pom = pomOf(
    'com.acme.plugins:greeter:1.0',
    '<packaging>maven-plugin</packaging>',
    COMPILER,
    `<dependencies>${needs}</dependencies>`,
    prefix,
  )
  author.put({ 'pom.xml': pom, 'src/main/java/acme/Greet.java': MOJO })
  await author.build('deploy')
  const user = await newBuilder(MAVENS[1])
  user.put({
    'groups.xml':
      '<settings><pluginGroups><pluginGroup>com.acme.plugins</pluginGroup></pluginGroups></settings>',
  })
  const printed = await user.build('--global-settings', 'groups.xml', 'hi:greet')
  return printed.includes('hello from a plugin') ? [] : [printed]
}

export async function useGradlePlugin(newBuilder) {
  const author = await newBuilder('gradle')
  author.put({
    'settings.gradle': "rootProject.name = 'conventions'",
    'build.gradle': `plugins { id 'java-gradle-plugin'; id 'maven-publish' }
group = 'com.acme'
version = '1.0'
gradlePlugin { plugins { greet { id = 'com.acme.greet'; implementationClass = 'Greet' } } }`,
    'src/main/java/Greet.java': `public class Greet implements org.gradle.api.Plugin<org.gradle.api.Project> {
  public void apply(org.gradle.api.Project project) { System.out.println("hello from a plugin"); } }`,
  })
  await author.build('publish')
  const user = await newBuilder('gradle')
  user.put({ 'settings.gradle': '', 'build.gradle': "plugins { id 'com.acme.greet' version '1.0' }" })
  const printed = await user.build('help')
  return printed.includes('hello from a plugin') ? [] : [printed]
}

/** Each round deploys a snapshot that compiles only against the last one that the other tool has deployed. */
export async function workDuringKills(registry, newBuilder, kills) {
  const balancer = await startBalancer(registry.gateways, ({ method }) => method === 'PUT')
  const tools = [MAVENS[1], 'gradle']
  const builders = await Promise.all(tools.map((tool) => newBuilder(tool, balancer.address)))
  const last = []
  const workers = builders.map((builder, at) => async (round, attempt) => {
    const built = { id: `com.acme:killed${at}:1.${round}-SNAPSHOT`, mark: `round${round}` }
    const uses = last[1 - at] === undefined ? [] : [last[1 - at]]
    await attempt(`${tools[at]} builds and deploys`, () => builder.deploy(built.id, built.mark, uses))
    last[at] = built
  })
  await duringKills(registry.cluster, balancer, kills, workers)
  for (const [at, gateway] of registry.gateways.entries())
    await (await newBuilder('gradle', gateway)).deploy(`com.acme:after${at}:1.0`, 'only', last)
  return []
}
