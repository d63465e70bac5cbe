/** `@base-kv/sim/stores`: scripted tests of stores. It loads less code than `@base-kv/sim/nodes`. */
export * from './common.ts'
export {
  type ChunkDelivery,
  type Delivery,
  startEmptyStores,
  startStores,
  type StoreCluster,
  type StoreClusterOptions,
  type StoreNode,
} from './store-cluster.ts'
