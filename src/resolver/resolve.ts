import { MarketplaceError } from '../model/error.js'
import { LIMITS } from '../model/limit.js'
import { type Clock, pause } from '../runtime/clock.js'
import { cancelled } from '../runtime/semaphore.js'
import type {
  Ask,
  DependencySolver,
  Fed,
  FedDependency,
  FedPackage,
  NamedVersion,
  SolveConflict,
  SolvedGraph,
  SolveRequest,
} from './solver.js'

/** Reads the packages of the registry at one log index. Calls are synchronous, so the caller has to make pauses. */
export interface PackageWorld {
  /** Does what cannot be done at once, before the packages with these keys are read. */
  prepare?(keys: readonly string[]): Promise<void> | undefined
  /** Returns the package with this key, or an empty object if it does not exist. */
  package(key: string): FedPackage
  /** Returns the dependencies of a version that {@link package} listed. */
  release(id: NamedVersion): readonly FedDependency[]
}

export interface ResolveTask extends Pick<SolveRequest, 'roots' | 'locked' | 'optional'> {
  /** Time that is left for the call. */
  readonly deadlineMs: number
  readonly signal?: AbortSignal | undefined
}

/** Most packages, and most releases, in one question of the solver. */
const ASK_MAX = 64
/**
 * Approximate limit of versions and dependencies in one answer. An answer is serialized at once, which blocks the
 * thread.
 */
const FED_ENTRIES_MAX = 4_096
/** Longest time to read packages without a pause for the rest of the process. */
const SLICE_MS_MAX = 4

/**
 * Finds versions that fit together, or explains the conflict. The solver asks for the packages that it needs, several
 * at once, so the number of rounds is about the depth of the dependency tree.
 * @throws LIMIT_EXCEEDED, DEADLINE, CANCELLED, NATIVE_MODULE_MISSING
 */
export async function resolveIn(
  world: PackageWorld,
  task: ResolveTask,
  solver: DependencySolver,
  clock: Clock,
): Promise<SolvedGraph | SolveConflict> {
  const { roots, locked, optional, deadlineMs, signal } = task
  if (signal?.aborted === true) throw cancelled('resolution')
  const solving = solver.begin()
  const onAbort = () => solving.cancel()
  signal?.addEventListener('abort', onAbort)
  try {
    const limits = {
      deadlineMs: Math.max(1, Math.floor(deadlineMs)),
      packagesMax: LIMITS.resolvePackagesMax,
      releasesMax: LIMITS.resolveVersionsMax,
      dependenciesMax: LIMITS.resolveDependenciesMax,
      askMax: ASK_MAX,
      explanationLengthMax: LIMITS.explanationLengthMax,
    }
    let step = await solving.start({ roots, locked, optional, limits })
    while ('ask' in step) {
      await world.prepare?.(step.ask.packages)
      step = await solving.feed(await answer(world, step.ask, clock))
    }
    return 'solved' in step ? step.solved : step.conflict
  } finally {
    signal?.removeEventListener('abort', onAbort)
    solving.cancel()
  }
}

/** Answers a question of the solver, or the first part of it if the answer would be too long. */
async function answer(world: PackageWorld, ask: Ask, clock: Clock): Promise<Fed> {
  const packages: FedPackage[] = []
  const releases: (readonly FedDependency[])[] = []
  let sliceEndMs = clock.monotonicMs() + SLICE_MS_MAX
  const breathe = async () => {
    if (clock.monotonicMs() < sliceEndMs) return
    await pause(clock, 0)
    sliceEndMs = clock.monotonicMs() + SLICE_MS_MAX
  }
  let entries = 0
  for (const key of ask.packages) {
    if (entries > FED_ENTRIES_MAX) return { packages, releases }
    const found = world.package(key)
    packages.push(found)
    entries += 1 + (found.versions?.length ?? 0) + (found.likely?.dependencies.length ?? 0)
    await breathe()
  }
  for (const id of ask.releases) {
    if (entries > FED_ENTRIES_MAX) return { packages, releases }
    const found = world.release(id)
    releases.push(found)
    entries += 1 + found.length
    await breathe()
  }
  return { packages, releases }
}

/** Returns the error that reports a conflict to the caller. */
export function conflictError({ message, explanation, help }: SolveConflict): MarketplaceError {
  return new MarketplaceError({
    reason: 'DEPENDENCY_CONFLICT',
    field: 'roots',
    message,
    help,
    details: { explanation: explanation.join('\n') },
  })
}
