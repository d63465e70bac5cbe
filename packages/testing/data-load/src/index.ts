/** Self-checking workloads for transactions, watch, expiry and locks, shared by the simulator and the chaos run. */
export { DataLoad } from './data-load.ts'
export type { DataLoadDeps, DataLoadOptions } from './workload.ts'
