/** `@base-kv/sim/nodes`: scripted tests of complete nodes. */
export * from './common.ts'
export {
  type ClusterNode,
  noBalancers,
  NodeCluster,
  type NodeClusterOptions,
  type Settings,
  startNodes,
} from './node-cluster.ts'
