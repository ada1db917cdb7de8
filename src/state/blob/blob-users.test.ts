import { expect, test } from 'vitest'
import { access, changes } from '../../../test/state/access.js'
import { raise, register, sha256 } from '../../../test/state/history.js'
import { imageCommands } from '../../../test/state/image-commands.js'
import { addFile } from '../../../test/state/release-file.js'
import { Replica } from '../../../test/state/replica.js'
import { keepVersion, setNpmUpstream } from '../../../test/state/upstream-cache.js'
import type { Command } from '../../model/command.js'
import { findBlobUsers, namesOfUsers } from './blob-users.js'

/** Applies commands, and names the users of each of some contents. */
async function usersAfter(commands: readonly Command[], contents: readonly string[]): Promise<string[][]> {
  const replica = await Replica.open()
  for (const command of [raise(4), access(changes.claim('anna'), 'anna'), ...commands])
    expect(await replica.apply(command)).not.toMatchObject({ type: 'refused' })
  await using view = replica.view()
  const digests = contents.map((content) => sha256(content))
  const users = await findBlobUsers(view, digests)
  return digests.map((digest) => namesOfUsers([users.get(digest) ?? []]))
}

test('archives, files, readmes and cached packages are named by their versions', async () => {
  const commands = [
    register('acme/web@1.0.0', { content: 'archive' }),
    addFile('pypi:tool@1.0', 'a.whl', { metadata: { readmeSha256: sha256('readme') } }),
    access(setNpmUpstream(), 'anna'),
    keepVersion('left'),
  ]
  expect(await usersAfter(commands, ['archive', 'a.whl', 'readme', 'left', 'unknown'])).toEqual([
    ['acme/web@1.0.0'],
    ['pypi:tool@1.0 (a.whl)'],
    ['pypi:tool@1.0 (readme)'],
    ['left@1.0.0 (npm upstream)'],
    [],
  ])
})

test('a layer is named by every image that needs it, also through an index', async () => {
  const web = imageCommands('acme/web')
  const commands = [
    web.link('layer'),
    web.link('spare'),
    web.put('tagged', { blobs: ['layer'], tags: ['v1'] }),
    web.put('untagged', { blobs: ['layer'] }),
    web.put('arm', { blobs: ['layer'] }),
    web.put('index', { manifests: ['arm'], tags: ['v2'] }),
  ]
  expect(await usersAfter(commands, ['layer', 'arm', 'spare'])).toEqual([
    ['acme/web:v1', 'acme/web:v2', `acme/web@sha256:${sha256('untagged')}`],
    ['acme/web:v2'],
    ['acme/web (unused blob)'],
  ])
})
