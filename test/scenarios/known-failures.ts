/** The faults that the scenarios show and that are not fixed yet. A fix removes its entry. */
import type { KnownFailure } from './judge.ts'

export const knownFailures: readonly KnownFailure[] = []
