/** base-kv/client: the documented API, and the helpers that the CLI and the admin API share. */
export * from './public.ts'

// The rest is undocumented. It stays exported because released versions export it.
/** @internal */
export * from './bytes-text.ts'
/** @internal */
export * from './admin/chosen-range.ts'
/** @internal */
export * from './admin/cluster-view.ts'
/** @internal */
export * from './admin/health/index.ts'
/** @internal */
export { findStore } from './admin/management.ts'
/** @internal */
export * from './admin/recover-cluster.ts'
/** @internal */
export * from './admin/recovery-checks.ts'
