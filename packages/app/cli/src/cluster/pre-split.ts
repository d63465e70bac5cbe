/** Cuts the key space of a new cluster into equal parts, and spreads who leads them over the nodes. */
import { setTimeout as sleep } from 'node:timers/promises'
import { KvError, toKvError } from '@base-kv/base'
import { inParallel } from '@base-kv/client'
import { v1 } from '@base-kv/protocol'
import { openChannel, type RpcChannel } from '@base-kv/rpc'
import { Patience, PATIENCE_MS } from './patience.ts'
import { lookAt } from './readiness.ts'

const CONCURRENCY = 64
const RETRY_MS = 20
const CALL_MS = 5_000

export interface PreSplitOptions {
  readonly endpoints: readonly string[]
  readonly ranges: number
  check(): void
  /** Hears how far it is when it takes long. */
  say(text: string): void
}

/** First keys of all parts but the first: equal steps through keys of two bytes, or of three when there are many. */
function evenKeys(ranges: number): Uint8Array[] {
  const width = ranges <= 4_096 ? 2 : 3
  return Array.from({ length: ranges - 1 }, (_, i) => {
    const key = Buffer.alloc(width)
    key.writeUIntBE(Math.floor(((i + 1) * 256 ** width) / ranges), 0, width)
    return key
  })
}

/** @throws KvError TryLater when nothing comes nearer any more */
export async function preSplit({ endpoints, ranges, check, say }: PreSplitOptions): Promise<void> {
  const patience = new Patience(say)
  let splits = 0
  let moves = 0
  const [endpoint = ''] = endpoints
  const channel = openChannel(endpoint, {})
  /** Again until it is done, or turns out to be done already. */
  const call = async (method: string, body: Uint8Array): Promise<void> => {
    for (;;) {
      check()
      const reply = await ask(channel, method, body)
      if (reply.code === 'Ok' || reply.code === 'BadRequest') return
      if (patience.isOver()) {
        throw new KvError('TryLater', `pre-splitting timed out: ${reply.message}`, {
          hint: 'see `base-kv range list`; create the remaining ranges with `base-kv range split`',
        })
      }
      await sleep(RETRY_MS)
    }
  }
  try {
    // A key that is a boundary already is refused, so this may be done twice.
    await bisect(evenKeys(ranges), async (splitKey) => {
      await call('Split', v1.SplitRequest.encode({ splitKey, pinMs: -1 }).finish())
      patience.reached(++splits, `${splits + 1} of ${ranges} ranges created`)
    })
    const view = await lookAt(endpoints, PATIENCE_MS)
    const stores = view.nodes.map((node) => node.store).sort()
    await inParallel(view.ranges.entries(), CONCURRENCY, async ([i, range]) => {
      const storeId = stores[i % stores.length] ?? ''
      if (range.leader?.store !== storeId)
        await call(
          'TransferLeadership',
          v1.TransferLeadershipRequest.encode({ rangeId: range.id, storeId, pinMs: 0 }).finish(),
        )
      patience.reached(splits + ++moves, `${moves} of ${ranges} leaders placed`)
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
