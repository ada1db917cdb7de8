import { readFileSync } from 'node:fs'
import { quietly } from '../model/quietly.js'

/**
 * Returns a handler for `catch`: if a file or folder does not exist, it returns `make()`. It rethrows every other
 * error.
 */
export function absent<T>(make: () => T): (error: unknown) => T {
  return (error) => {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return make()
    throw error
  }
}

/** Returns the text of a file, or undefined if it is missing or not readable. */
export function readIfAny(path: string): string | undefined {
  return quietly(() => readFileSync(path, 'utf8'))
}
