import { readFile } from 'node:fs/promises'

/**
 * Returns an id that changes with every start of the operating system. If the system has none, every start of the
 * process counts as one.
 */
export async function readBootId(): Promise<string> {
  const id = await readFile('/proc/sys/kernel/random/boot_id', 'utf8').catch(() => undefined)
  return id?.trim() ?? `pid-${process.pid}-${Date.now()}`
}
