import { expect, test } from 'vitest'
import { blobOf } from '../../../test/integration/image-fixture.js'
import { type ImageTag, toRepository } from '../../model/image-name.js'
import { type ImageEvent, imageEventText } from '../../trust/transparency/image-event.js'
import { imageHistory } from './log-image.js'

/** The node answers at log index 2, with the manifest `served`. Each change is `ACTION MANIFEST TAG…`, from index 1 on. */
function check(served: string, ...changes: string[]) {
  const entries = changes.map((text, position) => {
    const [action, manifest = '', ...tags] = text.split(' ') as [ImageEvent['action'], string, ...ImageTag[]]
    const change = imageEventText({ action, ref: toRepository('web'), digest: blobOf(manifest).sha256, tags })
    return { position, event: { action: 'access', index: position + 1, change } }
  })
  const client = {
    images: { getManifest: async () => ({ index: 2, content: Buffer.from(served) }) },
    log: { entries: () => entries },
  }
  return imageHistory(client as never, 'web:v1', async () => ({}) as never)
}

test('a tag that moved after the pull is as the log says', async () => {
  const found = await check('a', 'putManifest a v1 v2', 'deleteTag a v2', 'putManifest b v1')
  expect(found).toMatchObject({ digest: blobOf('a').digest, entries: [{ position: 0 }, { position: 2 }] })
})

test.each([
  ['never pushed', ['putManifest a v2']],
  ['moved', ['putManifest a v1', 'putManifest b v1']],
  ['deleted', ['putManifest a v1', 'deleteTag a v1']],
  ['deleted with its manifest', ['putManifest a v1', 'deleteManifest a']],
])('a node that serves a tag that was %s is caught', async (_, changes) => {
  await expect(check('a', ...changes)).rejects.toMatchObject({ reason: 'VERIFICATION_FAILED' })
})
