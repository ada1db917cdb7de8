// What rows of the route table are made of.
import { GATEWAY_LIMITS } from '../gateway-limits.js'
import type { RouteRule } from './route-rule.js'

const KIB = 1024

export const SMALL = { bytesMax: 64 * KIB, depthMax: 32, valuesMax: 10_000, arrivalMs: 30_000 } as const
export const LARGE = { depthMax: 256, valuesMax: 1_000_000 } as const
/** About 1 KiB a second. */
export const MOVING = { arrivalMs: GATEWAY_LIMITS.silenceMs, stepBytes: 64 * KIB } as const
export const PUBLISH = { ...LARGE, ...MOVING, format: 'stream' } as const

export const ANYONE: RouteRule = { role: 'anyone' }
export const READ: RouteRule = { role: 'reader' }
/** Answered from the caches of the gateway. */
export const PACKAGE_READ: RouteRule = { role: 'reader', consistency: 'linearizable' }
