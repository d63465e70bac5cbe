/** Non-atomic batches: the writes are applied independently and in any order, across any ranges. */
import type { BatchOp, SnapshotClient } from '@base-kv/client/internal'

/** Limits on the writes in flight: one frame's worth, and within the client's buffer even with the largest values. */
export const CHUNK_OPS = 1_024
const CHUNK_BYTES = 8 * 1024 * 1024

/** Rejects with the first failure, after all sent writes have settled. The last write to a key wins. */
export async function writeEach(client: SnapshotClient, ops: readonly BatchOp[]): Promise<void> {
  const newest = new Map(ops.map((op) => [keyText(op), op]))
  for (const chunk of chunks(newest.values())) {
    const results = await Promise.allSettled(
      chunk.map((op) => ('put' in op ? client.put(op.put.key, op.put.value) : client.delete(op.delete.key))),
    )
    for (const result of results) if (result.status === 'rejected') throw result.reason
  }
}

const keyText = (op: BatchOp): string => Buffer.from('put' in op ? op.put.key : op.delete.key).toString('latin1')

function* chunks(ops: Iterable<BatchOp>): Generator<BatchOp[]> {
  let chunk: BatchOp[] = []
  let bytes = 0
  for (const op of ops) {
    chunk.push(op)
    bytes += 'put' in op ? op.put.value.length : 0
    if (chunk.length < CHUNK_OPS && bytes < CHUNK_BYTES) continue
    yield chunk
    chunk = []
    bytes = 0
  }
  if (chunk.length > 0) yield chunk
}
