import { expect, it } from 'vitest'
import { realKey } from '../../../test/state/access.js'
import { raise, register } from '../../../test/state/history.js'
import { packageChange, unpublish } from '../../../test/state/package-change.js'
import { Replica } from '../../../test/state/replica.js'
import { LIMITS } from '../../model/limit.js'
import { NPM_KEY_BYTES, type NpmSignature } from '../../model/npm-signature.js'
import { parsePackageId } from '../../model/package-id.js'

const anna = { verifiedKeys: [realKey('anna')] }

/** A signature by one of many nodes. */
function signatureBy(node: number, signatureBytes = 70): NpmSignature {
  const publicKey = new Uint8Array(NPM_KEY_BYTES)
  new DataView(publicKey.buffer).setUint32(0, node)
  return { publicKey, signature: new Uint8Array(signatureBytes).fill(node) }
}

async function opened(): Promise<Replica> {
  const replica = await Replica.open()
  await replica.apply(raise(3))
  return replica
}

it('a signature is stored with its version until that is unpublished, and each key is listed once', async () => {
  const replica = await opened()
  for (const [patch, node] of [2, 1, 2].entries())
    await replica.apply(register(`web@1.0.${patch}`, { ...anna, npmSignature: signatureBy(node) }))
  await replica.apply(register('web@1.1.0', anna))
  await replica.apply(packageChange(unpublish('web@1.0.1'), 'anna'))
  await using view = replica.view()
  const found = ['1.0.0+build', '1.0.1', '1.1.0'].map((each) =>
    view.npmSignature(parsePackageId(`web@${each}`)),
  )
  expect(found).toEqual([signatureBy(2), undefined, undefined])
  expect(view.npmKeys).toEqual([signatureBy(2).publicKey, signatureBy(1).publicKey])
})

it('a publish whose signature or key has another size than nodes make is refused', async () => {
  const replica = await opened()
  const shortKey = { ...signatureBy(1), publicKey: new Uint8Array(90) }
  for (const [request, npmSignature] of [signatureBy(1, 73), shortKey].entries())
    expect(await replica.apply(register('web@1.0.0', { request, npmSignature }))).toMatchObject({
      reason: 'INVALID_ARGUMENT',
      field: 'npm_signature',
    })
})

it('above the limit of keys, versions get no signature from new nodes, and still from known ones', async () => {
  const replica = await opened()
  const { npmKeysMax } = LIMITS
  const commands = Array.from({ length: npmKeysMax + 1 }, (_, node) =>
    register(`a${node}@1.0.0`, { npmSignature: signatureBy(node) }),
  )
  for (const command of commands) await replica.apply(command)
  await replica.apply(register('known@1.0.0', { npmSignature: signatureBy(0) }))
  await using view = replica.view()
  expect(view.npmKeys).toHaveLength(npmKeysMax)
  expect(view.version(parsePackageId(`a${npmKeysMax}@1.0.0`))).toBeDefined()
  expect(view.npmSignature(parsePackageId(`a${npmKeysMax}@1.0.0`))).toBeUndefined()
  expect(view.npmSignature(parsePackageId('known@1.0.0'))).toEqual(signatureBy(0))
})
