// A Kubernetes API server with its store, on free ports of this machine, and on demand its controllers and its scheduler. There is no
// kubelet: pods are made, placed and deleted, but none runs.
import { spawn } from 'node:child_process'
import { generateKeyPairSync, randomBytes } from 'node:crypto'
import { createWriteStream, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { freePorts } from '../../test/chaos/node-facts.mjs'
import { program } from './programs.mjs'

const READY_MS = 120_000

export class ApiServer {
  #folder = mkdtempSync(join(tmpdir(), 'ggen-kubernetes-'))
  #processes = []
  kubeconfig = join(this.#folder, 'kubeconfig')

  static async start() {
    const server = new ApiServer()
    process.once('exit', () => server.#end())
    for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => process.exit(1))
    await server.#start()
    return server
  }

  async #start() {
    const [client, peer, secure] = await freePorts(3)
    const file = (name) => join(this.#folder, name)
    const [store, stores] = [`http://127.0.0.1:${client}`, `http://127.0.0.1:${peer}`]
    this.#run('etcd', [
      '--data-dir',
      file('etcd'),
      '--log-level',
      'error',
      '--unsafe-no-fsync',
      '--listen-client-urls',
      store,
      '--advertise-client-urls',
      store,
      '--listen-peer-urls',
      stores,
      '--initial-advertise-peer-urls',
      stores,
      '--initial-cluster',
      `default=${stores}`,
    ])
    const { privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 })
    writeFileSync(file('accounts.pem'), privateKey.export({ type: 'pkcs1', format: 'pem' }), { mode: 0o600 })
    const token = randomBytes(16).toString('hex')
    writeFileSync(file('tokens.csv'), `${token},operator,operator,system:masters\n`, { mode: 0o600 })
    this.#run('kube-apiserver', [
      `--etcd-servers=${store}`,
      '--bind-address=127.0.0.1',
      `--secure-port=${secure}`,
      '--advertise-address=127.0.0.1',
      '--endpoint-reconciler-type=none',
      `--cert-dir=${this.#folder}`,
      `--token-auth-file=${file('tokens.csv')}`,
      '--authorization-mode=RBAC',
      // No kubelet would say that a machine is ready.
      '--disable-admission-plugins=TaintNodesByCondition',
      '--service-cluster-ip-range=10.0.0.0/16',
      '--service-account-issuer=https://kubernetes.invalid',
      '--service-account-key-file',
      file('accounts.pem'),
      '--service-account-signing-key-file',
      file('accounts.pem'),
    ])
    // JSON is YAML too.
    const config = {
      apiVersion: 'v1',
      kind: 'Config',
      clusters: [
        {
          name: 'local',
          cluster: {
            server: `https://127.0.0.1:${secure}`,
            'certificate-authority': file('apiserver.crt'),
          },
        },
      ],
      users: [{ name: 'operator', user: { token } }],
      contexts: [{ name: 'local', context: { cluster: 'local', user: 'operator' } }],
      'current-context': 'local',
    }
    writeFileSync(this.kubeconfig, JSON.stringify(config), { mode: 0o600 })
  }

  /** Starts what makes and deletes the pods and claims of StatefulSets, and what places pods. Neither listens on a port. */
  startControllers() {
    const controllers = [
      'statefulset',
      'garbage-collector',
      'serviceaccount',
      'persistentvolumeclaim-protection',
    ]
    this.#run('kube-controller-manager', [
      `--kubeconfig=${this.kubeconfig}`,
      '--secure-port=0',
      '--leader-elect=false',
      `--controllers=${controllers.map((name) => `${name}-controller`)}`,
    ])
    const config = {
      apiVersion: 'kubescheduler.config.k8s.io/v1',
      kind: 'KubeSchedulerConfiguration',
      clientConnection: { kubeconfig: this.kubeconfig },
      leaderElection: { leaderElect: false },
      // Claims get no volumes here.
      profiles: [
        { plugins: { multiPoint: { disabled: [{ name: 'VolumeBinding' }, { name: 'VolumeZone' }] } } },
      ],
    }
    const file = join(this.#folder, 'scheduler.json')
    writeFileSync(file, JSON.stringify(config))
    this.#run('kube-scheduler', [`--config=${file}`, '--secure-port=0'])
  }

  /** Waits until a question is answered with true. @throws with the end of the logs, if a process ends or it takes too long */
  async until(what, isReady) {
    const endMs = performance.now() + READY_MS
    while (!isReady()) {
      const ended = this.#processes.find(({ child }) => child.exitCode !== null)
      if (ended !== undefined || performance.now() > endMs) {
        const logs = this.#processes.map(
          ({ name, log }) => `${name}:\n${readFileSync(log, 'utf8').slice(-3000)}`,
        )
        throw new Error(
          `${logs.join('\n')}\n${ended ? `${ended.name} has ended` : 'time is up'} before ${what}`,
        )
      }
      await pause(250)
    }
  }

  #run(name, args) {
    const log = join(this.#folder, `${name}.log`)
    const child = spawn(program(name), args, { stdio: ['ignore', 'pipe', 'pipe'] })
    const file = createWriteStream(log)
    child.stdout.pipe(file, { end: false })
    child.stderr.pipe(file, { end: false })
    this.#processes.push({ name, child, log })
  }

  #end() {
    for (const { child } of this.#processes) child.kill('SIGKILL')
    rmSync(this.#folder, { recursive: true, force: true })
  }
}
