/** Lines of one kind in text output; `--json` lists all. */
const SHOWN_MAX = 50

export function shortened(lines: readonly string[]): string[] {
  const hidden = lines.length - SHOWN_MAX
  return [
    ...lines.slice(0, SHOWN_MAX),
    ...(hidden > 0 ? [`… and ${hidden} more; --json lists them all`] : []),
  ]
}
