import { DetachedRecords } from '@base-kv/range'
import { keyBytes, type Pair, type PairMeta } from '@base-kv/storage'
import { applyIntent } from '../txn/txn-apply.ts'
import { txnName } from '../txn/txn-table.ts'
import { KvState, type PairWriter } from './kv-state.ts'

export interface RestoredRange {
  /** The service's records, to replace those of the backup. */
  readonly local: Pair[]
  /** To apply on top of the backup's pairs; a null value deletes. */
  readonly writes: { readonly key: Uint8Array; readonly value: Uint8Array | null; readonly meta?: PairMeta }[]
}

/**
 * Completes the committed transactions in a backup of all ranges of kv.store, and drops other intents, feeds and history.
 * @returns one result per range, in the same order
 * @throws KvError Corrupt
 */
export function planRestore(ranges: readonly { readonly local: Iterable<Pair> }[]): RestoredRange[] {
  const states = ranges.map(({ local }) => {
    const records = new DetachedRecords(local)
    return records.pairs().length > 0 ? new KvState(records) : null
  })
  const decisions = new Map(states.flatMap((state) => state?.txns.decisions ?? []).map((one) => [txnName(one.id), one]))
  return states.map((before) => {
    const writes: RestoredRange['writes'] = []
    if (!before) return { local: [], writes }
    const pairs: PairWriter = {
      getStored: () => undefined,
      unindex() {},
      put: (key, value, meta) => void writes.push({ key: keyBytes(key), value, ...(meta && { meta }) }),
      delete: (key) => void writes.push({ key: keyBytes(key), value: null }),
    }
    const records = new DetachedRecords()
    const after = new KvState(records)
    after.inherit(before)
    for (const intent of before.txns.intents) {
      const decision = decisions.get(txnName(intent.id))
      if (decision) applyIntent(after, pairs, intent, decision)
    }
    return { local: records.pairs(), writes }
  })
}
