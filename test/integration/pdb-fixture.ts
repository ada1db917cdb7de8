// PDBs with just enough in them to have a signature, and symbol packages.
import { createHash } from 'node:crypto'
import { nupkgOf } from './zip-fixtures.js'

const ID_OFFSET = 52
const ID_BYTES = 20

/** Returns a portable PDB as a deterministic build writes it. @param like another one, whose id it takes */
export function portablePdbOf(content: string, like?: Buffer): Buffer {
  const bytes = Buffer.concat([Buffer.alloc(ID_OFFSET + ID_BYTES), Buffer.from(content)])
  bytes.write('BSJB')
  bytes.writeUInt32LE(12, 12)
  bytes.write('PDB v1.0', 16)
  bytes.writeUInt16LE(1, 30)
  bytes.writeUInt32LE(ID_OFFSET, 32)
  bytes.write('#Pdb', 40)
  const id = createHash('sha256').update(bytes).digest()
  id.writeUInt8((id.readUInt8(7) & 0x0f) | 0x40, 7)
  id.writeUInt8((id.readUInt8(8) & 0x3f) | 0x80, 8)
  id.writeUInt8(id.readUInt8(19) | 0x80, 19)
  const source = like?.subarray(ID_OFFSET) ?? id
  source.copy(bytes, ID_OFFSET, 0, ID_BYTES)
  return bytes
}

/** Returns the path at which a debugger asks for a portable PDB. */
export function symbolPathOf(name: string, pdb: Buffer): string {
  const part = (from: number, to: number) => Buffer.from(pdb.subarray(ID_OFFSET + from, ID_OFFSET + to))
  const guid = Buffer.concat([part(0, 4).reverse(), part(4, 6).reverse(), part(6, 8).reverse(), part(8, 16)])
  return `${name}/${guid.toString('hex')}FFFFFFFF/${name}`
}

/** The signature in the example of the conventions for keys, with the age 26. */
export const WINDOWS_SIGNATURE = '497b72f6390a44fc878e5a2d63b6cc4b1a'

/** Its blocks are the header, the map of the directory, the directory, and the streams 1 and 3. */
export function windowsPdb(): Buffer {
  const block = 512
  const bytes = Buffer.alloc(5 * block)
  bytes.write('Microsoft C/C++ MSF 7.00\r\n\x1aDS', 'latin1')
  bytes.writeUInt32LE(block, 32)
  bytes.writeUInt32LE(1, 52)
  bytes.writeUInt32LE(2, block)
  for (const [at, word] of [4, 0, 28, 0xffff_ffff, 64, 3, 4].entries())
    bytes.writeUInt32LE(word, 2 * block + 4 * at)
  bytes.writeUInt32LE(27, 3 * block + 8)
  bytes.write('f6727b490a39fc44878e5a2d63b6cc4b', 3 * block + 12, 'hex')
  bytes.writeUInt32LE(26, 4 * block + 8)
  return bytes
}

export const SYMBOLS_TYPE = '<packageTypes><packageType name="SymbolsPackage"/></packageTypes>'

export function snupkgOf(id: string, version: string, files: Record<string, string | Uint8Array>): Buffer {
  return nupkgOf(id, version, SYMBOLS_TYPE, files)
}
