/** A node's validated configuration, built from the settings of `@base-kv/config`. */
export { loadMachineConfig, loadNodeConfig } from './load.ts'
export type { NodeConfig, TlsPaths } from './node-config.ts'
