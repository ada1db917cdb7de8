import { describe, expect, test } from 'vitest'
import { packTarGz } from '../archive/tar-writer.js'
import { collect, contentOf } from '../interface/whole-content.js'
import { fileForm } from '../trust/signed-form.js'
import { expectRefusal } from './refusal.js'
import type { RegistrySubject } from './registry-subject.js'
import { anna, berta, inChunks, metadataOf, sha256, signedVersion } from './signed-package.js'

/** Tests versions that have files instead of an archive, as those of Python do. */
export function registryFiles(subject: RegistrySubject): void {
  /** Adds a source archive. It goes with the request, unless it is uploaded first. */
  async function addFile(
    name: string,
    version: string,
    { summary = 'one', signer = anna, upload = false } = {},
  ) {
    const info = Buffer.from(
      `Metadata-Version: 2.4\nName: ${name}\nVersion: ${version}\nSummary: ${summary}\n`,
    )
    const entry = { path: `${name}-${version}/PKG-INFO`, sizeBytes: info.length, executable: false }
    const content = await collect(packTarGz([{ ...entry, read: () => inChunks(info) }]))
    const metadata = metadataOf(`pypi:${name}@${version}`)
    const head = { name: `${name}-${version}.tar.gz`, sha256: sha256(content), sizeBytes: content.length }
    if (upload) await subject.store.uploadStream(contentOf(content, head.sha256))
    const file = {
      ...head,
      signatures: [signer.sign(fileForm(metadata.id, head))],
      ...(!upload && { content }),
    }
    return { ...(await subject.registry.register(signedVersion(metadata, { file }, signer))), head }
  }

  describe('files', () => {
    test.each([false, true])(
      'create their version, and can be read back (uploaded first: %s)',
      async (upload) => {
        const { id, head, created, index } = await addFile('listed', `1.0+${upload}`, { upload })
        expect(created).toBe(true)
        const { version, files } = await subject.registry.get(id)
        expect(version.content).toBeUndefined()
        expect(files).toMatchObject([{ ...head, addedIndex: index, signatures: [{ keyId: anna.keyId }] }])
        expect(sha256(await subject.store.get(head.sha256))).toBe(head.sha256)
      },
    )

    test('never change, and come from owners only', async () => {
      await addFile('kept', '1.0')
      expect(await addFile('kept', '1.0')).toMatchObject({ created: false })
      await expectRefusal(addFile('kept', '1.0', { summary: 'other' }), 'VERSION_EXISTS')
      await expectRefusal(addFile('kept', '2.0', { signer: berta }), 'NOT_OWNER')
    })
  })
}
