import { brokersMutants } from './mutants/brokers.ts'
import { coordinationMutants } from './mutants/coordination.ts'
import { dataMutants } from './mutants/data.ts'
import { recreateMutants } from './mutants/recreate.ts'
import { electionsMutants } from './mutants/elections.ts'
import { heartbeatsMutants } from './mutants/heartbeats.ts'
import { livenessMutants } from './mutants/liveness.ts'
import { logMutants } from './mutants/log.ts'
import { membershipMutants } from './mutants/membership.ts'
import type { Mutant } from './mutants/mutant.ts'
import { nodesMutants } from './mutants/nodes.ts'
import { readsMutants } from './mutants/reads.ts'
import { snapshotMutants } from './mutants/snapshots.ts'
import { splitMergeMutants } from './mutants/split-merge.ts'
import { stateMutants } from './mutants/state.ts'
import { upgradeMutants } from './mutants/upgrade.ts'
import { valueFileMutants } from './mutants/value-files.ts'
import { waitMutants } from './mutants/waits.ts'
import { watchMutants } from './mutants/watch.ts'

export type { Mutant } from './mutants/mutant.ts'

/** All mutants. */
export const mutants: readonly Mutant[] = [
  ...electionsMutants,
  ...readsMutants,
  ...membershipMutants,
  ...livenessMutants,
  ...heartbeatsMutants,
  ...logMutants,
  ...splitMergeMutants,
  ...stateMutants,
  ...upgradeMutants,
  ...valueFileMutants,
  ...nodesMutants,
  ...brokersMutants,
  ...dataMutants,
  ...waitMutants,
  ...recreateMutants,
  ...coordinationMutants,
  ...watchMutants,
  ...snapshotMutants,
]
