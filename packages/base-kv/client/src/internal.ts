/** base-kv/client: the documented API, which public.ts lists by name, and the helpers of the CLI and the admin API. */
export * from './public.ts'
export type { SnapshotClient as CurrentClient } from './client-calls.ts'
export { realDeps } from './options.ts'
export { IdempotentWriter, type KeyWriter, type WriteId } from './idempotent-writer.ts'
export { snapshotCalls } from './open-client.ts'
export { checkScan } from './scan.ts'
export { parseBytes, showText } from './bytes-text.ts'
export { chosenRange, rangesMeetingAt, type RangeSelector } from './admin/chosen-range.ts'
