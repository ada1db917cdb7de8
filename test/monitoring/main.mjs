// Tries the dashboard and the alerts of deploy/monitoring: `make monitoring`. Three nodes serve some traffic, a Prometheus reads them, and
// every query must have data. Recorded failures must fire their alerts (alerts.test.yaml, made by record.mjs).
import { spawnSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { makeCertificates } from '../chaos/encryption.mjs'
import { ProcessCluster } from '../chaos/process-cluster.mjs'
import { ALERTS, metricsIn, missingTools, Prometheus, root } from './prometheus.mjs'
import { Traffic } from './traffic.mjs'

const DATA_MS = 45_000
/** As Grafana would fill them in. */
const VARIABLES = { job: 'ggen-market', instance: '.*', __rate_interval: '15s' }
/** They exist only after an error, or after an import of advisories. The recorded failures have them. */
const ONLY_IN_FAILURES = ['ggen_errors_total', 'ggen_advisories_age_seconds']

/** A busy machine with a full disk gives these a reason, however well the cluster is. */
const OF_THE_MACHINE = /(Slow|DiskFilling|DiskFullSoon|Elections)$/

function run(...command) {
  const { status } = spawnSync(command[0], command.slice(1), { stdio: 'inherit' })
  if (status !== 0) process.exit(1)
}

function filledIn(expression) {
  return expression.replace(/\$(\w+)/g, (whole, name) => VARIABLES[name] ?? whole)
}

/** Queries by the place that they come from. */
function queries(rules) {
  const { panels } = JSON.parse(readFileSync(join(root, 'deploy/monitoring/dashboard.json'), 'utf8'))
  const found = new Map()
  for (const { title, targets = [] } of panels)
    for (const { refId, expr } of targets) {
      found.set(`panel "${title}", query ${refId}`, filledIn(expr))
      // `or vector(0)` has data also if a metric does not exist.
      for (const metric of metricsIn(expr)) found.set(`panel "${title}", metric ${metric}`, metric)
    }
  for (const { name, query } of rules)
    for (const metric of metricsIn(query))
      if (!ONLY_IN_FAILURES.includes(metric)) found.set(`alert ${name}, metric ${metric}`, metric)
  return found
}

const RECORDED = join(root, 'test/monitoring/alerts.test.yaml')
/** A forecast takes days to record, so its series are written. */
const FORECAST = join(root, 'test/monitoring/forecast.test.yaml')
const LOST_FILES = join(root, 'test/monitoring/lost-files.test.yaml')
const RULE_TESTS = [RECORDED, FORECAST, LOST_FILES]

const missing = missingTools()
if (missing !== undefined) {
  console.error(`make monitoring needs ${missing}`)
  process.exit(1)
}
run('promtool', 'check', 'rules', ALERTS)
run('promtool', 'test', 'rules', ...RULE_TESTS)

const certificates = makeCertificates()
const cluster = await ProcessCluster.make(3, { settings: certificates.settings('require') })
let prometheus
let traffic
let wrong
try {
  await cluster.start()
  traffic = new Traffic(cluster.endpoints, certificates.authority)
  // First, or Prometheus could see a cluster without a backup.
  await traffic.backUp()
  prometheus = await Prometheus.start(cluster.nodes, { intervalS: 1 })

  const rules = await prometheus.rules()
  const waiting = queries(rules)
  const count = waiting.size
  for (const deadline = Date.now() + DATA_MS; waiting.size > 0 && Date.now() < deadline; await pause(500))
    for (const [place, query] of waiting)
      if ((await prometheus.query(query)).length > 0) waiting.delete(place)
  wrong = [...waiting].map(([place, query]) => `${place} has no data: ${query}`)

  const recorded = RULE_TESTS.map((file) => readFileSync(file, 'utf8')).join('')
  for (const { name } of rules)
    if (!recorded.includes(`: ${name}"`)) wrong.push(`no recorded failure fires alert ${name}`)
  for (const { name, state, health, lastError, alerts } of await prometheus.rules()) {
    if (health !== 'ok') wrong.push(`alert ${name} cannot be evaluated: ${lastError ?? health}`)
    if (state !== 'inactive' && !OF_THE_MACHINE.test(name))
      wrong.push(`alert ${name} is ${state} on a healthy cluster: ${alerts[0].annotations.summary}`)
  }
  console.log(`${count} queries, ${rules.length} alerts, ${wrong.length} faults`)
} finally {
  await traffic?.stop()
  await prometheus?.close()
  await cluster.close()
}
for (const each of wrong) console.error(each)
process.exit(wrong.length === 0 ? 0 : 1)
