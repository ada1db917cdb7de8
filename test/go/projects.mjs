// Go as people use it: with own modules, with public ones, and while nodes fail.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { duringKills } from '../python/outages.mjs'
import { PROGRAM } from './upstream.mjs'

/** Publishes a module with the package `mark`, whose constant `Mark` is its version. */
async function publish(author, path, version, more = '') {
  const code = `package mark\n\nconst Mark = "${version}"\n`
  author.put({ 'library/go.mod': `module ${path}\n\ngo 1.22\n${more}`, 'library/inner/mark/mark.go': code })
  await author.market('publish', 'library', '--version', version)
}

/** Builds a program with a module, and returns the version that it got. */
async function build(user, path, query) {
  const code = `package main\n\nimport (\n"os"\n"${path}/inner/mark"\n)\n\nfunc main() { os.Stdout.WriteString(mark.Mark) }\n`
  user.put({ 'go.mod': 'module program\n\ngo 1.22\n', 'main.go': code })
  await user.go(`get ${path}/inner/mark@${query}`)
  return user.go('run .')
}

export async function useOwnModules(registry, newUser) {
  const [author, user] = [await newUser(), await newUser()]
  const path = 'acme.example/Team/web'
  for (const version of ['v1.0.0', 'v1.1.0', 'v1.2.0', 'v1.3.0']) await publish(author, path, version)
  await publish(author, path, 'v1.4.0', 'retract [v1.2.0, v1.4.0] // loses data\n')
  await publish(author, `${path}/v2`, 'v2.0.0')
  const got = [
    await build(user, path, 'latest'),
    await build(user, path, 'v1.2.0'),
    await build(user, `${path}/v2`, 'latest'),
  ]
  await registry.market('yank', `go:${path}@v1.1.0`)
  got.push(await build(user, path, 'latest'))
  await registry.market('takedown', `go:${path}@v1.3.0`, '--reason', 'it has a secret', '--yes')
  const refusal = await build(await newUser(), path, 'v1.3.0').catch(String)
  return [
    ...(got.join() === 'v1.1.0,v1.2.0,v2.0.0,v1.0.0' ? [] : [`the builds got ${got}`]),
    ...(refusal.includes('it has a secret') ? [] : [`after a takedown: ${refusal}`]),
  ]
}

/** `go install` checks every module against the checksum database. */
export async function installProgram(user) {
  const { module, command, version } = PROGRAM
  user.env.GOBIN = user.project
  await user.go(`install ${module}/${command}@${version}`)
  const printed = await user.run(join(user.project, command.replace(/.*\//, '')), '--version')
  const record = join(
    user.env.HOME,
    `go/pkg/mod/cache/download/sumdb/sum.golang.org/lookup/${module}@${version}`,
  )
  return printed.includes(version) && readFileSync(record, 'utf8').includes('h1:') ? [] : [printed]
}

export async function workDuringKills(registry, newUser, kills) {
  const [author, user] = [await newUser(), await newUser()]
  const path = 'acme.example/killed'
  let last = 'v1.0.0'
  await publish(author, path, last)
  const publishing = async (round, attempt) => {
    await attempt('publish', () => publish(author, path, `v1.${round + 1}.0`))
    last = `v1.${round + 1}.0`
  }
  const building = (_, attempt) => attempt('go get', () => build(user, path, last))
  await duringKills(registry.cluster, registry.balancer, kills, [publishing, building])
  const got = await build(await newUser(), path, 'latest')
  return got === last ? [] : [`the latest version is ${got}, and ${last} was published`]
}
