import { Option } from 'commander'

/** `--format ID`. It names every format, also those without a flag of their own. */
export function formatOption(ids: readonly string[]): Option {
  return new Option('--format <id>', `The format: ${ids.join(', ')}`)
}
