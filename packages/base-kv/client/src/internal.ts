/** base-kv/client: the documented API, which index.ts lists by name, and the helpers of the CLI and the admin API. */
export * from './index.ts'
export { realDeps } from './options.ts'
export { IdempotentWriter, type KeyWriter } from './keys/idempotent-writer.ts'
export { snapshotCalls } from './open-client.ts'
export { checkScan } from './keys/scan.ts'
export { parseBytes, showText } from './bytes-text.ts'
export { chosenPair, chosenRange, rangesMeetingAt, type RangeSelector } from './admin/chosen-range.ts'
export type { WorkListener } from './admin/progress-deadline.ts'
