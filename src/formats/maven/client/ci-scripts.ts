import { IVY_PATTERN } from '../model/ivy-path.js'
import { MAVEN } from '../model/maven-format.js'

/** See `FormatTools.ciScripts`. */
export function ciScripts(url: string): Record<string, string> {
  const registry = `${url}${MAVEN.basePath}/`
  return { maven: mavenScript(registry), gradle: gradleScript(registry), sbt: sbtScript(registry) }
}

function mavenScript(registry: string): string {
  return `mkdir -p ~/.m2
cat > ~/.m2/settings.xml <<'END'
<settings>
  <mirrors><mirror><id>ggen-market</id><mirrorOf>external:*</mirrorOf><url>${registry}</url></mirror></mirrors>
  <servers><server><id>ggen-market</id><configuration><httpHeaders>
    <property><name>Authorization</name><value>\${env.GGEN_MARKET_TOKEN}</value></property>
  </httpHeaders></configuration></server></servers>
  <profiles><profile><id>ggen-market</id>
    <repositories><repository><id>ggen-market</id><url>${registry}</url></repository></repositories>
    <properties><altDeploymentRepository>ggen-market::default::${registry}</altDeploymentRepository></properties>
  </profile></profiles>
  <activeProfiles><activeProfile>ggen-market</activeProfile></activeProfiles>
</settings>
END`
}

function gradleScript(registry: string): string {
  // Gradle takes plain HTTP only for this address.
  const address = registry.replace('http://localhost', 'http://127.0.0.1')
  return `mkdir -p ~/.gradle/init.d
cat > ~/.gradle/init.d/ggen-market.gradle <<'END'
def useRegistry = {
  it.url = '${address}'
  it.credentials { username = 'ci'; password = System.getenv('GGEN_MARKET_TOKEN') }
  it.authentication.create('basic', BasicAuthentication)
}
def isPublic = { it.url?.host in ['repo.maven.apache.org', 'plugins.gradle.org', 'dl.google.com'] }
def redirect = { it.repositories.withType(MavenArtifactRepository).all { if (isPublic(it)) useRegistry(it) } }
beforeSettings { settings ->
  settings.pluginManagement.repositories.maven(useRegistry)
  [settings.pluginManagement, settings.dependencyResolutionManagement].each(redirect)
}
beforeProject { project ->
  [project, project.buildscript].each(redirect)
  project.pluginManager.withPlugin('maven-publish') { project.publishing.repositories.maven(useRegistry) }
}
END`
}

function sbtScript(registry: string): string {
  return `mkdir -p ~/.sbt/1.0
cat > ~/.sbt/repositories <<'END'
[repositories]
  local
  ggen-market: ${registry}
  ggen-market-ivy: ${registry}, ${IVY_PATTERN}
END
printf '%s\\n' realm=ggen-market host=${new URL(registry).hostname} user=ci "password=$GGEN_MARKET_TOKEN" > ~/.sbt/credentials
echo 'publishTo := Some("ggen-market" at "${registry}")' > ~/.sbt/1.0/ggen-market.sbt
export SBT_CREDENTIALS=$HOME/.sbt/credentials
export SBT_OPTS="-Dsbt.override.build.repos=true -Dsbt.repository.config=$HOME/.sbt/repositories"`
}
