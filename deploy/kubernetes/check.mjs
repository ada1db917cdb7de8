// Checks the chart without a cluster: node deploy/kubernetes/check.mjs [--write]. With --write, deploy/kubernetes.yaml is made anew.
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { parse, parseAllDocuments } from 'yaml'
import { readSettings } from '../../dist/config/server-config.js'
import { unknownVariables } from '../../dist/config/unknown-variable.js'
import { CASES, chart, helm, plainManifests, render } from './chart.mjs'
import { root } from './programs.mjs'

/** Wrong values, and what the refusal has to name. */
const REFUSED = [
  [['founders=2'], /founders.*1, 3, 5/],
  [['replica=3'], /additional properties 'replica' not allowed/],
  [['tls.mode=on'], /tls\/mode.*prefer/],
  [['tls.mode=require'], /tls\.secret.*tls\.issuer/],
  [['storage.size=20GB'], /storage\/size/],
  [['settings.GGEN_MARKET_LOG_LEVEL=warn'], /'GGEN_MARKET_LOG_LEVEL' does not match/],
  [['gateway.ingress.host=packages.example.org'], /gateway\.trustedProxies is missing/],
  [['gateway.route.host=packages.example.org'], /gateway\.trustedProxies is missing/],
  [['gateway.route.host=a.example', 'gateway.trustedProxies=10.0.0.9'], /route\.parentRefs is missing/],
  [['extraEnv[0].name=A', 'extraEnv[0].value=1'], /extraEnv\/0\/value.*want string/],
  [['extraEnvFrom[0].secret=settings'], /'secret' not allowed/],
  [['extraVolumes[0].name=data', 'extraVolumes[0].secret.secretName=a'], /name data, which the chart uses/],
  [['extraVolumeMounts[0].name=keys', 'extraVolumeMounts[0].mountPath=/keys'], /volume keys\. Add it/],
  [['updateStrategy=Recreate'], /updateStrategy.*OnDelete/],
  [['backup.schedule=daily'], /backup\/schedule/],
  [['restore.claim=backup'], /restore\/history/],
]

const faults = []
function expect(isRight, fault) {
  if (!isRight) faults.push(fault)
}

const { version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'))
const { appVersion } = parse(readFileSync(join(chart, 'Chart.yaml'), 'utf8'))
expect(appVersion === version, `appVersion in Chart.yaml is ${appVersion}, but package.json has ${version}`)

for (const [name, file] of Object.entries(CASES)) {
  const linted = helm('lint', '--strict', '--quiet', '--values', file, chart)
  expect(linted.status === 0, `helm lint with ${name} values:\n${linted.stdout}${linted.stderr}`)
  const manifests = parseAllDocuments(render('--values', file)).map((each) => each.toJS())
  checkExtras(name, parse(readFileSync(file, 'utf8')) ?? {}, manifests)
  for (const manifest of manifests) {
    checkSettings(name, manifest)
    expect(keepsData(manifest), `${name} values: the volumes of ${manifest?.metadata.name} can be deleted`)
  }
}

/** Each container of a node gets the further variables and files. A route leads to the gateway, which knows its name. */
function checkExtras(name, values, manifests) {
  const find = (kind, name) => manifests.find((each) => each?.kind === kind && each.metadata.name === name)
  const has = (list = [], wanted = [], what) =>
    expect(
      wanted.every((item) => list.some((each) => isDeepStrictEqual(each, item))),
      `${name} values: ${what} did not reach the manifests`,
    )
  const { volumes, initContainers = [], containers } = find('StatefulSet', 'registry').spec.template.spec
  has(volumes, values.extraVolumes, 'extraVolumes')
  for (const { env, envFrom, volumeMounts } of [...initContainers, ...containers]) {
    has(env, values.extraEnv, 'extraEnv')
    has(envFrom, values.extraEnvFrom, 'extraEnvFrom')
    has(volumeMounts, values.extraVolumeMounts, 'extraVolumeMounts')
  }
  const host = values.gateway?.route?.host
  if (host === undefined) return
  has(containers[0].env, [{ name: 'GGEN_MARKET_GATEWAY_PUBLIC_URL', value: `https://${host}` }], 'the host')
  const [backend] = find('HTTPRoute', 'registry').spec.rules[0].backendRefs
  const port = find('Service', backend.name)?.spec.ports.find(({ port }) => port === backend.port)
  expect(port?.targetPort === 'gateway', `${name} values: the route does not lead to the gateway`)
}

/** Neither Kubernetes nor Helm may delete a volume. */
function keepsData(manifest) {
  if (manifest?.kind === 'PersistentVolumeClaim')
    return manifest.metadata.annotations?.['helm.sh/resource-policy'] === 'keep'
  return Object.values(manifest?.spec?.persistentVolumeClaimRetentionPolicy ?? {}).every(
    (when) => when === 'Retain',
  )
}

/** Every variable that a container gets must be one that a node knows, with a value that it takes. */
function checkSettings(name, manifest) {
  const { initContainers = [], containers = [] } =
    (manifest?.spec?.jobTemplate?.spec ?? manifest?.spec)?.template?.spec ?? {}
  for (const { env } of [...initContainers, ...containers]) {
    const given = { POD_NAME: 'registry-0', POD_NAMESPACE: 'registry' }
    // As a kubelet does: a variable can name those before it.
    for (const { name, value = 'from a secret' } of env)
      given[name] ??= value.replace(/\$\((\w+)\)/g, (whole, other) => given[other] ?? whole)
    const unknown = unknownVariables(given).map((each) => each.name)
    expect(unknown.length === 0, `${name} values: a node does not know ${unknown.join(', ')}`)
    try {
      readSettings({ env: given, workFolder: root })
    } catch (error) {
      faults.push(`${name} values: ${error.message}`)
    }
  }
}

expect(/^ {2}replicas: 0$/m.test(render('--set', 'replicas=0')), 'replicas=0 does not stop all pods')

const podOf = (...flags) =>
  parseAllDocuments(render(...flags))
    .map((each) => each.toJS())
    .find((each) => each?.kind === 'StatefulSet').spec.template.spec
const OPENSHIFT = ['--api-versions', 'security.openshift.io/v1']
for (const [flags, user] of [
  [[], 10001],
  [OPENSHIFT, undefined],
  [['--set', 'fixedUser=false'], undefined],
  [[...OPENSHIFT, '--set', 'fixedUser=true'], 10001],
]) {
  const { runAsUser, fsGroup } = podOf(...flags).securityContext
  expect(runAsUser === user && fsGroup === user, `with ${flags}, pods have the user ${runAsUser}`)
}

const OWN_TMP =
  'extraVolumes[0].name=own,extraVolumes[0].emptyDir.medium=Memory,extraVolumeMounts[0].name=own'
for (const flags of [[], ['--set', `${OWN_TMP},extraVolumeMounts[0].mountPath=/tmp`]]) {
  const atTmp = podOf(...flags).containers[0].volumeMounts.filter(({ mountPath }) => mountPath === '/tmp')
  expect(atTmp.length === 1, `with ${flags}, a node has ${atTmp.length} volumes at /tmp`)
}

const alerts = join(root, 'deploy/monitoring/alerts.yaml')
expect(
  !existsSync(alerts) ||
    readFileSync(alerts, 'utf8') === readFileSync(join(chart, 'files/alerts.yaml'), 'utf8'),
  'deploy/chart/files/alerts.yaml has other alerts than deploy/monitoring: make it a symbolic link to them',
)

for (const [values, reason] of REFUSED) {
  const { status, stderr } = helm('template', chart, ...values.flatMap((value) => ['--set', value]))
  expect(status !== 0, `${values} is accepted`)
  expect(status === 0 || reason.test(stderr), `the refusal of ${values} does not say ${reason}:\n${stderr}`)
}

const file = join(root, 'deploy/kubernetes.yaml')
const plain = plainManifests()
expect(plain === plainManifests(), 'the same values give different manifests')
if (process.argv.includes('--write')) writeFileSync(file, plain)
expect(
  readFileSync(file, 'utf8') === plain,
  'deploy/kubernetes.yaml is out of date: run `make chart WRITE=1`',
)

for (const fault of faults) console.error(fault)
console.log(
  `${Object.keys(CASES).length} sets of values, ${REFUSED.length} refusals, ${faults.length} faults`,
)
process.exitCode = faults.length === 0 ? 0 : 1
