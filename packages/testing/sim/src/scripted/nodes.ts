/** `@base-kv/sim/nodes`: scripted tests of complete nodes. */
export { ClientLoad } from './client-load.ts'
export { ClientProcess } from './client-process.ts'
export * from './common.ts'
export type { AdminRequest, AdminResponse } from './node-admin.ts'
export {
  type ClusterNode,
  noBalancers,
  NodeCluster,
  type NodeClusterOptions,
  type Settings,
  startNodes,
  withBalancers,
} from './node-cluster.ts'
export { floodRequestTable, incrementOnce, smallRequestTables } from '../nodes/data/idempotency-scenarios.ts'
