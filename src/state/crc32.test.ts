import { crc32 as zlibCrc32 } from 'node:zlib'
import { expect, test } from 'vitest'
import { crc32, LOOP_BYTES_MAX } from './crc32.js'

test('the checksum is that of zlib at every length, also after earlier bytes', () => {
  for (let length = 0; length <= LOOP_BYTES_MAX + 1; length++) {
    const bytes = Uint8Array.from({ length }, (_, at) => at * 151 + length * 37)
    for (const before of [0, 1, 0x8000_0000, 0xffff_ffff])
      expect(crc32(bytes, before)).toBe(zlibCrc32(bytes, before))
  }
})
