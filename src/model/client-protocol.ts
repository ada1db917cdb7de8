import { PACKAGE_MANAGERS } from '../format/format.js'
import { DecodeError, type Decoder, type Encoder } from './codec.js'

/** The protocols through which callers reach a node. One is stored as its position in this list, so new formats follow the first four. */
const DOORS = [...new Set(['grpc', 'npm', 'cargo', 'http', ...PACKAGE_MANAGERS] as const)]
export type Door = (typeof DOORS)[number]

/** Header in which a gateway names the door of its caller. */
export const DOOR_HEADER = 'ggen-door'

/** Returns the door that a header names. A call without one came as it is, over gRPC. */
export function toDoor(text: unknown): Door {
  return DOORS.find((door) => door === text) ?? 'grpc'
}

export function encodeDoor(out: Encoder, door: Door): Encoder {
  return out.byte(DOORS.indexOf(door))
}

/** @throws DecodeError */
export function decodeDoor(input: Decoder): Door {
  const door = DOORS[input.byte()]
  if (door === undefined) throw new DecodeError('door')
  return door
}
