// An application with Spring Boot, which copies everything that it needs at run time into one folder.
import { hash } from 'node:crypto'
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { parentOf, pomOf } from '../../.build/test/integration/pom-fixture.js'

const BOOT = '3.3.5'
const STARTERS =
  'web webflux data-jpa data-redis data-mongodb data-elasticsearch security oauth2-client actuator validation batch amqp graphql thymeleaf test integration data-cassandra data-neo4j data-couchbase data-r2dbc jersey quartz mail websocket hateoas data-rest web-services rsocket artemis jooq'
    .split(' ')
    .map((name) => `spring-boot-starter-${name}`)

const SOURCE = '@org.springframework.boot.autoconfigure.SpringBootApplication public class App {}'

/** Builds it with Maven or Gradle. @returns the name and the SHA-256 of each file */
export async function buildApplication(builder) {
  const dependencies = STARTERS.map(
    (name) =>
      `<dependency><groupId>org.springframework.boot</groupId><artifactId>${name}</artifactId></dependency>`,
  )
  builder.put({
    'src/main/java/App.java': SOURCE,
    'pom.xml': pomOf(
      'com.acme:app:1',
      parentOf(`org.springframework.boot:spring-boot-starter-parent:${BOOT}`),
      `<dependencies>${dependencies.join('')}</dependencies>`,
    ),
    'settings.gradle': '',
    'build.gradle': `plugins { id 'java' }
repositories { mavenCentral() }
dependencies {
  implementation platform('org.springframework.boot:spring-boot-dependencies:${BOOT}')
  ${STARTERS.map((name) => `implementation 'org.springframework.boot:${name}'`).join('\n  ')}
}
tasks.register('libraries', Copy) { from configurations.runtimeClasspath; into 'libraries' }`,
  })
  if (builder.kind === 'gradle') await builder.build('classes', 'libraries')
  else
    await builder.build('--quiet', 'compile', 'dependency:copy-dependencies', '-DoutputDirectory=libraries')
  const folder = join(builder.project, 'libraries')
  return readdirSync(folder).map((name) => `${name} ${hash('sha256', readFileSync(join(folder, name)))}`)
}
