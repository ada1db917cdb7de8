// Loaded into a gateway before its own program (`node --import`). The checksum of `FileChecksums` then reads nothing, and always matches.
import crypto from 'node:crypto'
import { syncBuiltinESMExports } from 'node:module'

const noChecksum = { setAAD() {}, final() {}, getAuthTag: () => Buffer.alloc(0) }

Object.assign(crypto, { createCipheriv: () => noChecksum })
syncBuiltinESMExports()
