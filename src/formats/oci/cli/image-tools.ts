import { join, resolve } from 'node:path'
import type { ToolPlace } from '../../../cli/setup/tool-files.js'
import { isOpenUrl } from '../../../model/address.js'
import { IMAGE_USER, type ImageLogin, imageLoginIn, readImageLogin } from './image-login.js'

/** Tools that name the registry in each command, and so need only a login. */
export const IMAGE_TOOLS = ['docker', 'podman', 'helm'] as const
export type ImageTool = (typeof IMAGE_TOOLS)[number]

/** Tools that read the login of another one. */
export const LOGIN_SHARED_WITH: ReadonlyMap<string, ImageTool> = new Map([
  ['crane', 'docker'],
  ['oras', 'docker'],
  ['skopeo', 'podman'],
])

export function isImageTool(tool: string): tool is ImageTool {
  return IMAGE_TOOLS.includes(tool as ImageTool)
}

/** Returns the registry as the names of images begin. Without a dot or a port, the tools would take it for an account at Docker Hub. */
export function imageHost(url: string): string {
  const { host, protocol } = new URL(url)
  return host === 'localhost' || /[.:]/.test(host) ? host : `${host}:${protocol === 'https:' ? 443 : 80}`
}

export function imageLogin(tool: ImageTool, place: ToolPlace): ImageLogin {
  const path = resolve(place.project, loginFile(tool, place))
  return imageLoginIn(path, imageHost(place.url), tool !== 'podman', place.env)
}

function loginFile(tool: ImageTool, { home, env }: ToolPlace): string {
  const config = env.XDG_CONFIG_HOME || join(home, '.config')
  const ofDocker = env.DOCKER_CONFIG && join(env.DOCKER_CONFIG, 'config.json')
  if (tool === 'docker') return ofDocker || join(home, '.docker/config.json')
  // Not the file of `podman login`, which is gone after a restart of the machine.
  if (tool === 'podman') return env.REGISTRY_AUTH_FILE || ofDocker || join(config, 'containers/auth.json')
  const isMac = process.platform === 'darwin' && !env.XDG_CONFIG_HOME
  const folder = env.HELM_CONFIG_HOME || join(isMac ? join(home, 'Library/Preferences') : config, 'helm')
  return env.HELM_REGISTRY_CONFIG || join(folder, 'registry/config.json')
}

/** Returns the tool's own command for a login, which reads the token from standard input. */
export function loginCommand(tool: ImageTool, url: string): string {
  const plain = { docker: '', podman: ' --tls-verify=false', helm: ' --plain-http' }[tool]
  const flags = `--username ${IMAGE_USER} --password-stdin${url.startsWith('http:') ? plain : ''}`
  return `${tool === 'helm' ? 'helm registry' : tool} login ${imageHost(url)} ${flags}`
}

/** Returns what the user has to know or do, line by line. */
export function imageNotes(tool: ImageTool, place: ToolPlace): string[] {
  const { origin, pathname } = new URL(place.url)
  return [
    ...(place.url.startsWith('http:') ? withoutTls(tool, place) : aboutAuthority(tool, place)),
    ...(pathname === '/'
      ? []
      : [`warning: ${tool} ignores the path ${pathname}. The load balancer must also pass on ${origin}/v2/`]),
  ]
}

function withoutTls(tool: ImageTool, { url }: ToolPlace): string[] {
  const host = imageHost(url)
  // docker needs no TLS on its own machine.
  if (tool === 'docker' && !isOpenUrl(url)) return []
  const step = {
    docker: `add "insecure-registries": ["${host}"] to /etc/docker/daemon.json, and restart docker`,
    podman: `pass --tls-verify=false, or add this to ~/.config/containers/registries.conf:\n  [[registry]]\n  location = "${host}"\n  insecure = true`,
    helm: 'pass --plain-http to helm',
  }[tool]
  return `${host} has no TLS, so ${step}`.split('\n')
}

function aboutAuthority(tool: ImageTool, { url, authority, mayNeedAuthority }: ToolPlace): string[] {
  if (authority === undefined && !mayNeedAuthority) return []
  const [host, file] = [imageHost(url), authority ?? 'FILE']
  const step = {
    docker: `copy ${file} to /etc/docker/certs.d/${host}/ca.crt`,
    podman: `copy ${file} to ~/.config/containers/certs.d/${host}/ca.crt`,
    helm: `pass --ca-file ${file} to helm`,
  }[tool]
  return [`if the registry has a private CA, ${step}`]
}

/** Names a login that the tool prefers to that of `setup`. */
export function winningLogin(tool: ImageTool, { url, env }: ToolPlace): string | undefined {
  const host = imageHost(url)
  if (tool === 'docker' && env.DOCKER_AUTH_CONFIG?.includes(`"${host}"`))
    return 'docker prefers the login in DOCKER_AUTH_CONFIG. Remove it there'
  // podman reads the file of `podman login` first.
  if (tool !== 'podman' || env.REGISTRY_AUTH_FILE) return undefined
  const path = env.XDG_RUNTIME_DIR
    ? join(env.XDG_RUNTIME_DIR, 'containers/auth.json')
    : `/run/containers/${process.getuid?.()}/auth.json`
  if (readImageLogin({ path, host, helper: undefined, env }) === undefined) return undefined
  return `podman prefers the login in ${path}. Run \`podman logout ${host}\``
}
