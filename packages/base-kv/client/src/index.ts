/** base-kv/client: the documented API, and the helpers that the CLI and the admin API share. */
export * from './public.ts'

// The rest is undocumented. It stays exported because released versions export it.
/** @internal */
export * from './bytes-text.ts'
/** @internal */
export * from './chosen-range.ts'
/** @internal */
export * from './cluster-view.ts'
/** @internal */
export * from './health/index.ts'
/** @internal */
export { findStore } from './management.ts'
/** @internal */
export * from './recover-cluster.ts'
/** @internal */
export * from './recovery.ts'
