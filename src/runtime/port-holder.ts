import { readdirSync, readlinkSync } from 'node:fs'
import { quietly } from '../model/quietly.js'
import { readIfAny } from './absent.js'

/** State of a listening socket in /proc/net/tcp. */
const LISTEN = '0A'

export interface PortHolder {
  readonly processId: number
  /** Short name of its program. Undefined if the process has just ended. */
  readonly name: string | undefined
}

/**
 * Returns the process that listens on a port. Undefined if there is none, if this user may not see it, and on systems other than Linux.
 * @param address host:port
 */
export function holderOfPort(address: string): PortHolder | undefined {
  const port = Number(address.slice(address.lastIndexOf(':') + 1))
  const inodes = new Set(['/proc/net/tcp', '/proc/net/tcp6'].flatMap((table) => listeners(table, port)))
  if (inodes.size === 0) return undefined
  for (const pid of quietly(() => readdirSync('/proc')) ?? []) {
    if (!/^\d+$/.test(pid)) continue
    for (const fd of quietly(() => readdirSync(`/proc/${pid}/fd`)) ?? []) {
      const target = quietly(() => readlinkSync(`/proc/${pid}/fd/${fd}`))
      if (target === undefined || !inodes.has(target)) continue
      return {
        processId: Number(pid),
        name: readIfAny(`/proc/${pid}/comm`)?.trim(),
      }
    }
  }
  return undefined
}

/** Returns the sockets that listen on the port, named as in the links under /proc/PID/fd. */
function listeners(table: string, port: number): string[] {
  const rows = readIfAny(table)?.split('\n') ?? []
  return rows
    .map((row) => row.trim().split(/\s+/))
    .filter((columns) => {
      const hexPort = columns[1]?.split(':')[1]
      return columns[3] === LISTEN && hexPort !== undefined && Number.parseInt(hexPort, 16) === port
    })
    .map((columns) => `socket:[${columns[9]}]`)
}
