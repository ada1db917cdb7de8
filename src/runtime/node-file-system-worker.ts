/**
 * The program of the file thread, as text. A worker that starts from text needs no file, so it works the same in
 * compiled code, in tests and in a bundle. It handles requests `{ id, operation, parameters }` one after another, with
 * synchronous calls.
 */
export const FILE_THREAD_PROGRAM = `
'use strict'
const fs = require('node:fs')
const { MessageChannel, parentPort } = require('node:worker_threads')
const { O_RDWR, O_CREAT, O_EXCL, O_RDONLY, O_DIRECTORY } = fs.constants
const FLAGS = { create: O_RDWR | O_CREAT | O_EXCL, open: O_RDWR, 'open-or-create': O_RDWR | O_CREAT }

function readAt(fd, offset, length) {
  const bytes = new Uint8Array(length)
  let filled = 0
  while (filled < length) {
    const count = fs.readSync(fd, bytes, filled, length - filled, offset + filled)
    if (count === 0) break
    filled += count
  }
  return bytes.slice(0, filled)
}

// This thread makes little garbage, so 64 MiB of written buffers could wait for a collection. One that is sent to a closed port is freed at once.
const FREED_BYTES_MIN = 64 * 1024
const closedPort = new MessageChannel().port1
closedPort.close()

const operations = {
  open: (path, mode) => fs.openSync(path, FLAGS[mode], 0o600),
  readFile: (path) => {
    const buffer = fs.readFileSync(path)
    // A buffer with separate memory is transferred without a copy. A part of Node's shared pool must be copied.
    const whole = buffer.byteLength === buffer.buffer.byteLength
    return whole ? new Uint8Array(buffer.buffer) : new Uint8Array(buffer)
  },
  list: (path) => fs.readdirSync(path).sort(),
  stat: (path) => {
    try {
      const found = fs.statSync(path)
      return { kind: found.isDirectory() ? 'folder' : 'file', sizeBytes: found.size, modifiedMs: found.mtimeMs }
    } catch (error) {
      if (error.code === 'ENOENT' || error.code === 'ENOTDIR') return undefined
      throw error
    }
  },
  rename: (from, to) => fs.renameSync(from, to),
  remove: (path) => fs.unlinkSync(path),
  removeFolder: (path) => fs.rmSync(path, { recursive: true, force: true }),
  makeFolder: (path) => void fs.mkdirSync(path, { recursive: true, mode: 0o700 }),
  syncFolder: (path) => {
    // See sync-folder.ts.
    if (process.platform === 'win32') return
    const fd = fs.openSync(path, O_RDONLY | O_DIRECTORY)
    try {
      fs.fsyncSync(fd)
    } finally {
      fs.closeSync(fd)
    }
  },
  read: readAt,
  write: (fd, offset, bytes, sync) => {
    for (let done = 0; done < bytes.length; ) {
      done += fs.writeSync(fd, bytes, done, bytes.length - done, offset + done)
    }
    if (bytes.length >= FREED_BYTES_MIN) closedPort.postMessage(undefined, [bytes.buffer])
    if (sync) fs.fdatasyncSync(fd)
  },
  sync: (fd) => fs.fdatasyncSync(fd),
  truncate: (fd, sizeBytes) => fs.ftruncateSync(fd, sizeBytes),
  size: (fd) => fs.fstatSync(fd).size,
  close: (fd) => fs.closeSync(fd),
}

parentPort.on('message', ({ id, operation, parameters }) => {
  try {
    const value = operations[operation](...parameters)
    const transfer = value instanceof Uint8Array ? [value.buffer] : []
    parentPort.postMessage({ id, value }, transfer)
  } catch (error) {
    parentPort.postMessage({ id, error: { code: error.code, message: error.message } })
  }
})
`
