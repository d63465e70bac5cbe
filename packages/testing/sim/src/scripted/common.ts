/** What `@base-kv/sim/stores` and `@base-kv/sim/nodes` both export. */
export { stopTimeDuringFileIo } from './file-io.ts'
export { test } from './jest-test.ts'
export { KeyLoad } from './key-load.ts'
export type { DiskImage } from './node-disk.ts'
export {
  changeReplicas,
  compactPast,
  eagerCompaction,
  ids,
  lead,
  leaderBefore,
  mergeAt,
  splitAt,
} from './range-changes.ts'
export { converged, entriesOf, startKeys, voters } from './replica-state.ts'
export {
  bytes,
  commands,
  fill,
  get,
  getAt,
  type Outcome,
  propose,
  put,
  putAt,
  putOnce,
  query,
  text,
} from './requests.ts'
export { retry } from './retry.ts'
export { currentSimulation, followRealTime, Simulation, sleep, withTimeStopped } from './simulation.ts'
