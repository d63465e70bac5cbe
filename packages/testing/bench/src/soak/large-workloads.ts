/** The workloads that a soak adds under a memory limit: large values, and data and a backlog that do not fit in memory. */
import assert from 'node:assert'
import { randomBytes } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'
import { inParallel } from '@base-kv/base'
import type { SnapshotClient } from '@base-kv/client/internal'
import type { VersionedPairs } from '../disk/versioned-pairs.ts'
import { keyOf } from '../fill-load.ts'
import { uniform } from '../load/data-set.ts'
import type { BrokerPorts } from '../mqtt/mqtt-load.ts'
import { openMqtt, PAYLOAD_BYTES } from './mqtt-workloads.ts'
import { finishAll, type Workload } from './workload.ts'

const PAIRS_PER_STEP = 4
const OVERWRITES_IN_FLIGHT = 64
const DOCUMENT_BYTES = [20_000, 200_000, 2 ** 20] as const
const DOCUMENTS = 'documents/'
const DOCUMENT_TTL_MS = 20_000
const TAGS_PER_DOCUMENT = 50
const MESSAGES_PER_STEP = 10
const SLOW_ACK_MS = 125
/** The share of each cycle in which the subscriber is slow. It catches up in the rest. */
const SLOW_SHARE = 0.75
const TOPIC = 'backlog'

async function overwrite(client: SnapshotClient, pairs: VersionedPairs, index: number): Promise<void> {
  const value = await client.get(keyOf(index))
  assert.doesNotThrow(() => pairs.check(index, value && Buffer.from(value)))
  let failure: unknown
  const isAcknowledged = await pairs.write(index, async (key, next) => {
    await client.put(key, next).catch((thrown: unknown) => (failure = thrown))
    return failure === undefined
  })
  if (!isAcknowledged) throw failure
}

/** Reads random pairs, which are mostly on the disk only, and overwrites them. */
export function largeDataWorkload(client: SnapshotClient, pairs: VersionedPairs): Workload {
  return {
    name: 'large data',
    intervalMs: 100,
    step() {
      const indexes = new Set(Array.from({ length: PAIRS_PER_STEP }, () => uniform(pairs.count)))
      return finishAll(Array.from(indexes, (index) => overwrite(client, pairs, index)))
    },
  }
}

/**
 * A compaction leaves a value file alone if less than 5% of it is garbage, which would look like a leak or hide one.
 * This takes every file past that share. The choice is random, because a second call must also reach the files that the first left.
 */
export function overwriteTenthOfPairs(client: SnapshotClient, pairs: VersionedPairs): Promise<void> {
  const indexes = Array.from({ length: pairs.count }, (_, index) => index).filter(() => uniform(10) === 0)
  return inParallel(indexes, OVERWRITES_IN_FLIGHT, (index) => overwrite(client, pairs, index))
}

/** Writes a large value and many small ones under new keys, and leaves them all to expire. */
export function documentsWorkload(client: SnapshotClient, signal: AbortSignal): Workload {
  const options = { ttlMs: DOCUMENT_TTL_MS }
  let next = 0
  return {
    name: 'documents',
    intervalMs: 1_000,
    async step() {
      const key = `${DOCUMENTS}${next}`
      const value = randomBytes(DOCUMENT_BYTES[next++ % DOCUMENT_BYTES.length] as number)
      const sentMs = performance.now()
      const tags = Array.from({ length: TAGS_PER_DOCUMENT }, (_, tag) => client.put(`${key}/${tag}`, 'x', options))
      await finishAll([client.put(key, value, options), ...tags])
      const stored = await client.get(key)
      assert(
        stored ? value.equals(stored) : performance.now() - sentMs >= DOCUMENT_TTL_MS,
        `${key} was lost or altered`,
      )
    },
    async verify() {
      while ((await client.count({ prefix: DOCUMENTS })) > 0) await sleep(1_000, undefined, { signal })
    },
  }
}

export interface BacklogWorkload extends Workload {
  /** How many acknowledged messages the subscriber has not received. */
  backlog(): number
}

/** Publishes at a steady rate to a subscriber that falls behind and catches up once in each cycle. */
export function backlogWorkload(ports: BrokerPorts, cycleMs: number, signal: AbortSignal): BacklogWorkload {
  // The subscriber uses the broker that is never killed, so that the memory for its backlog is measured.
  const subscriber = openMqtt(ports[0], { clientId: 'slow-subscriber', clean: false })
  const publisher = openMqtt(ports[1], { clientId: 'steady-publisher', clean: false })
  signal.addEventListener('abort', () => [subscriber, publisher].forEach((client) => client.end(true)))
  const startMs = performance.now()
  /** The numbers of the messages that were sent and have not arrived, in ascending order. */
  const missing = new Set<number>()
  let sent = 0
  let highest = -1
  let isSubscribed = false
  let isDraining = false
  subscriber.handleMessage = ({ payload }, done) => {
    const number = (payload as Buffer).readUInt32BE()
    missing.delete(number)
    highest = Math.max(highest, number)
    if (isDraining || (performance.now() - startMs) % cycleMs > SLOW_SHARE * cycleMs) done()
    else setTimeout(done, SLOW_ACK_MS)
  }
  /** Only the messages of one step can overtake each other, when the publisher repeats them. */
  function assertNoGap(): void {
    const [oldest = sent] = missing
    assert(highest - oldest < MESSAGES_PER_STEP, `the slow subscriber received message ${highest} but not ${oldest}`)
  }
  async function publish(): Promise<void> {
    const number = sent++
    const payload = randomBytes(PAYLOAD_BYTES)
    payload.writeUInt32BE(number)
    missing.add(number)
    await publisher.publishAsync(TOPIC, payload, { qos: 1 }).catch((thrown: unknown) => {
      missing.delete(number)
      throw thrown
    })
  }
  return {
    name: 'backlog',
    intervalMs: 250,
    backlog: () => missing.size,
    async step() {
      if (!isSubscribed) await subscriber.subscribeAsync(TOPIC, { qos: 1 })
      isSubscribed = true
      assertNoGap()
      await finishAll(Array.from({ length: MESSAGES_PER_STEP }, publish))
    },
    async verify() {
      for (isDraining = true; missing.size > 0; await sleep(100, undefined, { signal })) assertNoGap()
    },
  }
}
