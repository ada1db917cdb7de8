import { isLoopback } from '../../model/address.js'
import { LOG_REFUSED } from '../cluster/restore-notes.js'
import { defaultRegistryLines } from '../default-registry.js'
import { LINK_MS, type Provisioned } from './provision.js'
import type { StartPlan } from './start-settings.js'
import { withPort } from './this-machine.js'

/** Returns what `start` prints once the registry serves: as JSON, and as lines. */
export function greeting(plan: StartPlan, done: Provisioned): [Record<string, unknown>, string[]] {
  const { config, url, localUrl } = plan
  const { mode, admin, linkToken, registry } = done
  const { nodeId, dataFolder, listen, gateway, tls } = config
  const isBehindProxy = url !== localUrl && url.startsWith('https:') && tls.files === undefined
  const isPlain = plan.isExposed && !url.startsWith('https:')
  const paragraphs = [
    [
      `The registry is running at ${url}`,
      `  data    ${dataFolder}`,
      `  access  ${mode}${plan.isExposed ? '' : ', on this machine only'}`,
      ...(isLoopback(listen.peer) ? [] : [`  node    ${nodeId}, for other nodes at ${listen.peer}`]),
      ...(isBehindProxy
        ? [`  proxy   from ${gateway?.trustedProxies ?? 'nowhere'} to ${gateway?.listen}`]
        : []),
    ],
    isPlain
      ? ['Other machines can log in only over HTTPS. Put a proxy in front, and name it with --url.']
      : [],
    isBehindProxy && gateway?.trustedProxies?.split(',').every((each) => isLoopback(withPort(each, 1)))
      ? [
          'If the proxy is on another machine, add --trusted-proxies with its address. Otherwise tokens are refused.',
        ]
      : [],
    plan.isJoining
      ? [`${nodeId} has joined the cluster. It votes once that makes the number of voters odd.`]
      : [],
    plan.isRestored
      ? [
          'It was restored, so everybody logs in again. Tokens and retention rules work again once an admin confirms them:',
          ...(admin ? [] : [`  ggen-market login ${localUrl} --key FILE_OF_AN_ADMIN_KEY`]),
          '  ggen-market access restored',
          LOG_REFUSED,
        ]
      : [],
    admin ? [`You are its admin, ${admin.name}, and logged in. Back up your key: ${admin.keyPath}`] : [],
    registry ? defaultRegistryLines(registry).map((line) => `Note: ${line}.`) : [],
    linkToken
      ? [
          `Sign in to the web UI. The link works once, for ${LINK_MS / 60_000} minutes:`,
          `  ${isPlain ? localUrl : url}/account#link=${linkToken}`,
        ]
      : [],
    plan.addsUpstreams
      ? ['Names belong to the upstreams until you reserve them:', "  ggen-market upstream reserve '@acme/*'"]
      : [],
    admin
      ? [
          'Next, in another terminal and in the folder of a package:',
          `  ggen-market setup npm${isPlain ? ` ${localUrl}` : url === localUrl && !registry?.override ? '' : ` ${url}`}`,
          '  npm publish',
        ]
      : [],
  ]
  const lines = paragraphs
    .filter((each) => each.length > 0)
    .flatMap((each, at) => (at ? ['', ...each] : each))
  return [{ url, localUrl, nodeId, dataFolder, mode, admin: admin?.name ?? null }, lines]
}
