// Reads the signature of a PDB. Portable ones: ECMA-335 §II.24.2 and the Portable PDB specification. Windows' ones: https://llvm.org/docs/PDB/.
import { createHash } from 'node:crypto'
import { type PdbIdentity, PORTABLE_AGE } from '../model/symbol-keys.js'

type Signature = Omit<PdbIdentity, 'name'>

const PORTABLE_MAGIC = 'BSJB'
const WINDOWS_MAGIC = 'Microsoft C/C++ MSF 7.00\r\n\x1aDS'

const GUID_BYTES = 16
/** A GUID and a stamp. */
const ID_BYTES = 20
const STREAM_NAME_BYTES_MAX = 32

const INFO_STREAM = 1
const DEBUG_STREAM = 3
const NO_STREAM = 0xffff_ffff

/** Returns undefined if the bytes are no PDB. */
export function signatureOf(content: Uint8Array): Signature | undefined {
  const bytes = Buffer.from(content.buffer, content.byteOffset, content.length)
  const beginsWith = (magic: string) => bytes.toString('latin1', 0, magic.length) === magic
  try {
    if (beginsWith(PORTABLE_MAGIC)) return portableSignature(bytes)
    return beginsWith(WINDOWS_MAGIC) ? windowsSignature(bytes) : undefined
  } catch (error) {
    // An offset leads out of the file.
    if (error instanceof RangeError) return undefined
    throw error
  }
}

/** The stream `#Pdb` begins with the id. */
function portableSignature(bytes: Buffer): Signature | undefined {
  const afterVersion = 16 + bytes.readUInt32LE(12)
  const streams = bytes.readUInt16LE(afterVersion + 2)
  let header = afterVersion + 4
  for (let stream = 0; stream < streams; stream++) {
    const offset = bytes.readUInt32LE(header)
    const [name = ''] = bytes
      .toString('latin1', header + 8, header + 8 + STREAM_NAME_BYTES_MAX)
      .split('\0', 1)
    if (name === '#Pdb')
      return { signature: guidAt(bytes, offset) + PORTABLE_AGE, isVerified: isHashOfContent(bytes, offset) }
    // A name ends with a zero, and is padded to four bytes.
    header += 8 + 4 * Math.ceil((name.length + 1) / 4)
  }
  return undefined
}

/** A deterministic build hashes the PDB with zeros for its id. The id is the start of that hash, with the bits of a random GUID. */
function isHashOfContent(bytes: Buffer, idOffset: number): boolean {
  const hash = createHash('sha256')
    .update(bytes.subarray(0, idOffset))
    .update(Buffer.alloc(ID_BYTES))
    .update(bytes.subarray(idOffset + ID_BYTES))
    .digest()
  hash.writeUInt8((hash.readUInt8(7) & 0x0f) | 0x40, 7)
  hash.writeUInt8((hash.readUInt8(8) & 0x3f) | 0x80, 8)
  hash.writeUInt8(hash.readUInt8(19) | 0x80, 19)
  return hash.subarray(0, ID_BYTES).equals(bytes.subarray(idOffset, idOffset + ID_BYTES))
}

/** The file consists of blocks. Its directory lists the size of each stream, and then the blocks of each. */
function windowsSignature(bytes: Buffer): Signature | undefined {
  const blockBytes = bytes.readUInt32LE(32)
  if (blockBytes === 0) return undefined
  const directoryMap = bytes.readUInt32LE(52) * blockBytes
  const directoryWord = (position: number): number => {
    const block = bytes.readUInt32LE(directoryMap + 4 * Math.floor((4 * position) / blockBytes))
    return bytes.readUInt32LE(block * blockBytes + ((4 * position) % blockBytes))
  }
  const streams = directoryWord(0)
  const blocksOf = (stream: number): number => {
    const sizeBytes = stream < streams ? directoryWord(1 + stream) : NO_STREAM
    return sizeBytes === NO_STREAM ? 0 : Math.ceil(sizeBytes / blockBytes)
  }
  const startOf = (stream: number): number => {
    let position = 1 + streams
    for (let earlier = 0; earlier < stream; earlier++) position += blocksOf(earlier)
    return directoryWord(position) * blockBytes
  }
  if (blocksOf(INFO_STREAM) === 0) return undefined
  // Tools that add source links raise the age in the first stream. The assembly has that of the debug stream.
  const age = bytes.readUInt32LE(startOf(blocksOf(DEBUG_STREAM) > 0 ? DEBUG_STREAM : INFO_STREAM) + 8)
  return { signature: guidAt(bytes, startOf(INFO_STREAM) + 12) + age.toString(16), isVerified: false }
}

/** The first three numbers of a GUID are stored with their lowest byte first. @throws RangeError */
function guidAt(bytes: Buffer, offset: number): string {
  const guid = Buffer.alloc(GUID_BYTES)
  guid.writeUInt32BE(bytes.readUInt32LE(offset), 0)
  guid.writeUInt16BE(bytes.readUInt16LE(offset + 4), 4)
  guid.writeUInt16BE(bytes.readUInt16LE(offset + 6), 6)
  guid.writeBigUInt64BE(bytes.readBigUInt64BE(offset + 8), 8)
  return guid.toString('hex')
}
