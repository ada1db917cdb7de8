import { MarketplaceError } from '../model/error.js'

/** Time limits of the peer transport. The defaults suit members in one data centre. */
export interface PeerTiming {
  /** First pause before reconnecting. Default 20 ms. */
  readonly reconnectMinMs: number
  /**
   * Longest pause before reconnecting. It is far below the election timeout, so that no timeout passes while peers
   * reconnect after a network failure. Default 200 ms.
   */
  readonly reconnectMaxMs: number
  /** Pause before reconnecting after a refusal, which an immediate retry would only repeat. Default 1 s. */
  readonly refusedRetryMs: number
  /** Time limit from connecting to the other side's hello, for a first attempt. See {@link helloMsMax}. Default 1 s. */
  readonly connectMs: number
  /** Interval of the pings on a connection that this node opened, and time limit for the answer on one that carries messages. Default 2 s. */
  readonly keepaliveMs: number
  /**
   * A call is cancelled if its caller sends no frame, or does not read the reply, for this long. It is also the time limit for the answer to a
   * ping on a connection that may carry calls, because there a ping waits behind megabytes of bodies. Default 60 s.
   */
  readonly stallMs: number
}

export const PEER_TIMING_DEFAULTS: PeerTiming = {
  reconnectMinMs: 20,
  reconnectMaxMs: 200,
  refusedRetryMs: 1_000,
  connectMs: 1_000,
  keepaliveMs: 2_000,
  stallMs: 60_000,
}

/**
 * Longest wait for a hello, on a slow line or from a busy peer. It stays low, because the system sends the first packet of a hanging attempt
 * ever more rarely, and so finds a mended network later.
 */
export function helloMsMax({ connectMs }: PeerTiming): number {
  return 4 * connectMs
}

/** So much longer may a line to a mirror take. A new encrypted one needs four round trips, and lost packets are sent again. */
const FAR_FACTOR = 5

/** Time limits for a line between a mirror and another member. No election waits for it. */
export function farTiming(timing: PeerTiming): PeerTiming {
  const { connectMs, keepaliveMs } = timing
  return { ...timing, connectMs: connectMs * FAR_FACTOR, keepaliveMs: keepaliveMs * FAR_FACTOR }
}

/** @throws CONFIG_INVALID */
export function completePeerTiming(given: Partial<PeerTiming> = {}): PeerTiming {
  const timing = { ...PEER_TIMING_DEFAULTS, ...given }
  for (const [name, value] of Object.entries(timing)) {
    if (Number.isInteger(value) && value > 0) continue
    throw new MarketplaceError({
      reason: 'CONFIG_INVALID',
      field: `peer.${name}`,
      message: `${name} is ${value}`,
      help: 'use a whole number of milliseconds above 0',
    })
  }
  return timing
}

/** Limits for the traffic between two members. */
export const PEER_LIMITS = {
  /** Maximum size of one message. */
  messageBytesMax: 32 * 1024 * 1024,
  /** Maximum size of the messages in one frame. A larger message gets its own frame. */
  batchBytesMax: 1024 * 1024,
  batchMessagesMax: 1_024,
  /** Maximum number of frames that the connection has not sent yet. Meanwhile, messages collect for the next frame. */
  framesInFlightMax: 2,
  /** Maximum size of the queued messages per peer and lane. New messages beyond it are dropped. */
  sendBufferBytesMax: 64 * 1024 * 1024,
  /**
   * Maximum number of incoming streams over which this node also sends messages, with two streams per peer. Additional
   * streams are only read.
   */
  answeredStreamsMax: 256,
  /** Maximum number of concurrent calls on one connection. */
  callsMax: 1_024,
  /** Maximum number of streams to one peer that stay open for another call, and for how long. */
  idleCallStreamsMax: 32,
  callStreamIdleMs: 1_000,
} as const
