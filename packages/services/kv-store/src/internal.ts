/** services/kv-store: plain keys and values on base-kv. */
export * from './kv-commands.ts'
export * from './kv-coprocessor.ts'
export * from './kv-service.ts'
export { firstOfScan } from './kv-reads.ts'
export * from './kv-runtime.ts'
export { FIRST_META, lifetimeOf } from './state/entry.ts'
export * from './state/restore.ts'
export { WatchStats } from './watch/watch-stats.ts'
