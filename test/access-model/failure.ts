import { formatStep, type Step } from './history.js'

export interface Failure {
  /** The last one has failed. */
  readonly steps: readonly Step[]
  readonly error: Error
}

/** Leaves out ever smaller runs of steps, as long as the history still fails with the same message. */
export async function shrink(
  failure: Failure,
  replay: (steps: readonly Step[]) => Promise<Failure | undefined>,
): Promise<Failure> {
  let shortest = failure
  const tryOnly = async (isKept: (step: Step, at: number) => boolean) => {
    const last = shortest.steps.length - 1
    const found = await replay(shortest.steps.filter((step, at) => at === last || isKept(step, at)))
    if (found?.error.message === failure.error.message) shortest = found
  }
  // Most failures need no earlier read.
  await tryOnly((step) => step.do !== 'ask' || step.probe.kind === 'publish')
  for (let size = Math.ceil(shortest.steps.length / 4); size >= 1; size = Math.floor(size / 2))
    for (let end = shortest.steps.length - 1; end > 0; end -= size)
      await tryOnly((_, at) => at < end - size || at >= end)
  return shortest
}

export function formatFailure(seed: number, { steps, error }: Failure): string {
  return [
    `seed ${seed}: ${error.message}`,
    ...steps.map((step, at) => `  ${at + 1}. ${formatStep(step)}`),
    `  ${error.cause ?? error.stack}`,
    `Replay it with: make access-model SEED=${seed} HISTORIES=1`,
  ].join('\n')
}
