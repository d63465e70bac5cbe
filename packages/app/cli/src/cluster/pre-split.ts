/** Splits the key space of a new cluster into equal ranges, and spreads their leaders over the nodes. */
import { inParallel, KvError, toKvError } from '@base-kv/base'
import type { ClusterView } from '@base-kv/health'
import { v1 } from '@base-kv/protocol'
import { openChannel, type RpcChannel } from '@base-kv/rpc'
import { poll } from '../poll.ts'
import { StallTimer, STALL_TIMEOUT_MS } from './stall-timer.ts'
import { fetchView } from './readiness.ts'

const CONCURRENCY = 64
const RETRY_MS = 20
const CALL_MS = 5_000

export interface PreSplitOptions {
  readonly endpoints: readonly string[]
  readonly ranges: number
  check(): void
  /** Receives progress messages during a long wait. */
  say(text: string): void
}

/** The split keys: evenly spaced two-byte keys, or three-byte keys for many ranges. */
function evenKeys(ranges: number): Uint8Array[] {
  const width = ranges <= 4_096 ? 2 : 3
  return Array.from({ length: ranges - 1 }, (_, i) => {
    const key = Buffer.alloc(width)
    key.writeUIntBE(Math.floor(((i + 1) * 256 ** width) / ranges), 0, width)
    return key
  })
}

/** Whether the key space has all the boundaries that `preSplit` would create. */
export function isPreSplit(view: ClusterView, ranges: number): boolean {
  const hex = (key: Uint8Array | null): string => Buffer.from(key ?? []).toString('hex')
  const starts = new Set(view.ranges.map(({ startKey }) => hex(startKey)))
  return evenKeys(ranges).every((key) => starts.has(hex(key)))
}

/** @throws KvError TryLater if progress stalls */
export async function preSplit({ endpoints, ranges, check, say }: PreSplitOptions): Promise<void> {
  const stall = new StallTimer(say)
  let splits = 0
  let moves = 0
  const [endpoint = ''] = endpoints
  const channel = openChannel(endpoint, {})
  /** Retries until the change succeeds or turns out to have been made. */
  const call = async (method: string, body: Uint8Array): Promise<void> => {
    const isDone = async (): Promise<boolean> => {
      check()
      const reply = await ask(channel, method, body)
      if (reply.code === 'Ok' || reply.code === 'BadRequest') return true
      if (!stall.isOver()) return false
      throw new KvError('TryLater', `pre-splitting timed out: ${reply.message}`, {
        hint: 'see `base-kv range list`; create the remaining ranges with `base-kv range split --key KEY`',
      })
    }
    await poll(isDone, { intervalMs: RETRY_MS })
  }
  try {
    // A split at an existing boundary is rejected, so this is idempotent.
    await bisect(evenKeys(ranges), async (splitKey) => {
      await call('Split', v1.SplitRequest.encode({ splitKey, pinMs: -1 }).finish())
      stall.reached(++splits, `${splits + 1} of ${ranges} ranges created`)
    })
    const view = await fetchView(endpoints, STALL_TIMEOUT_MS)
    if (view.ranges.length > ranges) say(`the existing splits are kept, so there are ${view.ranges.length} ranges\n`)
    const stores = view.nodes.map((node) => node.store).sort()
    await inParallel(view.ranges.entries(), CONCURRENCY, async ([i, range]) => {
      const storeId = stores[i % stores.length] ?? ''
      if (range.leader?.store !== storeId)
        await call(
          'TransferLeadership',
          v1.TransferLeadershipRequest.encode({ rangeId: range.id, storeId, pinMs: 0 }).finish(),
        )
      stall.reached(splits + ++moves, `${moves} of ${ranges} leaders placed`)
    })
  } finally {
    channel.close()
  }
}

async function ask(channel: RpcChannel, method: string, body: Uint8Array): Promise<{ code: string; message: string }> {
  try {
    const metadata = { store_name: 'kv.store' }
    const path = `/basekv.v1.BaseKVStore/${method}`
    return v1.ManagementReply.decode(await channel.unary(path, body, { deadlineMs: CALL_MS, metadata }))
  } catch (thrown) {
    return toKvError(thrown)
  }
}

/** Visits the middle key first, then the middles of both halves, so that concurrent splits affect different ranges. */
async function bisect(keys: readonly Uint8Array[], split: (key: Uint8Array) => Promise<void>): Promise<void> {
  for (let parts = [keys]; parts.length > 0;) {
    await inParallel(
      parts.flatMap((part) => part[part.length >> 1] ?? []),
      CONCURRENCY,
      split,
    )
    parts = parts
      .flatMap((part) => [part.slice(0, part.length >> 1), part.slice((part.length >> 1) + 1)])
      .filter((part) => part.length > 0)
  }
}
