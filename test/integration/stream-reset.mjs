// A server refuses one of two calls on a connection, and the caller cancels the other one at once.
// The argument is the frame that the server sends: `reset` or `goaway`.
import { once } from 'node:events'
import { createServer } from 'node:net'
import { credentials, status } from '@grpc/grpc-js'
import { createServiceClient } from '../../dist/rpc/services.js'

const PREFACE_BYTES = 24
const FRAME_HEAD_BYTES = 9
const TYPE = { headers: 1, reset: 3, settings: 4, goaway: 7 }
const REFUSED_STREAM = 7
const [FIRST_STREAM, SECOND_STREAM] = [1, 3]

/** Returns a frame of HTTP/2 whose body is a list of 32-bit numbers (RFC 9113 §4.1). */
function frame(type, stream, ...numbers) {
  const bytes = Buffer.alloc(FRAME_HEAD_BYTES + 4 * numbers.length)
  bytes.writeUIntBE(4 * numbers.length, 0, 3)
  bytes[3] = type
  bytes.writeUInt32BE(stream, 5)
  for (const [at, number] of numbers.entries()) bytes.writeUInt32BE(number, FRAME_HEAD_BYTES + 4 * at)
  return bytes
}

function countCalls(received) {
  let calls = 0
  for (let at = PREFACE_BYTES; at + FRAME_HEAD_BYTES <= received.length; ) {
    if (received[at + 3] === TYPE.headers) calls++
    at += FRAME_HEAD_BYTES + received.readUIntBE(at, 3)
  }
  return calls
}

const server = createServer({ noDelay: true }).listen(0, '127.0.0.1')
await once(server, 'listening')
const address = `127.0.0.1:${server.address().port}`
const client = createServiceClient('ggen.raft.v1.PeerService', address, credentials.createInsecure(), {
  'grpc.enable_retries': 0,
  'grpc.enable_http_proxy': 0,
})
const other = client.call()
const refused = client.call()
refused.on('error', ({ code }) => {
  console.log(`refused: ${status[code]}`)
  other.cancel()
})
other.on('error', ({ code }) => {
  console.log(`other: ${status[code]}`)
  process.exit(0)
})

const [socket] = await once(server, 'connection')
socket.write(frame(TYPE.settings, 0))
let received = Buffer.alloc(0)
while (countCalls(received) < 2) received = Buffer.concat([received, ...(await once(socket, 'data'))])

// Timers run before sockets are read. So the refusal arrives while this message waits to be sent.
setTimeout(() => {
  other.write({ chunk: Buffer.from('waiting') })
  const isReset = process.argv[2] === 'reset'
  socket.write(
    isReset ? frame(TYPE.reset, SECOND_STREAM, REFUSED_STREAM) : frame(TYPE.goaway, 0, FIRST_STREAM, 0),
  )
})
