/** The load of a fill: puts of random keys at full speed, and one small put at a time beside them. */
import { createHash, randomBytes } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'
import { KvError } from '@base-kv/base'
import { openClient } from '@base-kv/client/internal'
import { Connection } from './load/connection.ts'
import { uniform } from './load/data-set.ts'
import { putPair } from './load/requests.ts'
import type { System } from './system.ts'

export const KEY_BYTES = 16
const VALUE_BYTES = 2_048
export const PAIR_BYTES = KEY_BYTES + VALUE_BYTES
const IN_FLIGHT = 512
const SMALL_PUT_PAUSE_MS = 50
const ATTEMPTS_MAX = 50
const READS_IN_FLIGHT = 64
/** Values are slices of it. Those of neighbouring keys overlap once there are millions, and then compress by about a tenth. */
export const noise = randomBytes(16 * 1024 * 1024)

export const keyOf = (index: number): Buffer => createHash('md5').update(String(index)).digest()

/** A random key that no pair has. */
export const smallKey = (): Buffer => Buffer.from([uniform(256), 0])

/** An incompressible value that follows from its key and from how often that key has been overwritten. */
export function valueOf(key: Buffer, bytes = VALUE_BYTES, overwrites = 0): Buffer {
  const from = (key.readUInt32BE() + overwrites) % (noise.length - bytes)
  return noise.subarray(from, from + bytes)
}

export type Pair = readonly [key: Buffer, value: Buffer]

export interface Writer extends Disposable {
  /** @throws if the put fails */
  put(key: Buffer, value: Buffer): Promise<unknown>
}

export interface FillStep {
  readonly seconds: number
  /** From a pair's first attempt until it was stored. */
  readonly slowestPutMs: number
  readonly slowestSmallPutMs: number
  readonly failedCalls: number
}

/** Stores the pairs `from` to `to` (exclusive). base-kv gets them from its client library, with the default timeout. */
export async function fillPairs(
  system: System,
  from: number,
  to: number,
  valueFor: (key: Buffer) => Buffer = valueOf,
): Promise<FillStep> {
  function* pairs(): Generator<Pair> {
    for (let index = from; index < to; index++) {
      const key = keyOf(index)
      yield [key, valueFor(key)]
    }
  }
  using writer = openWriter(system)
  return await putAll(system, writer, pairs(), IN_FLIGHT)
}

/** Stores each pair. A put that fails is counted and retried. */
export async function putAll(
  system: System,
  writer: Writer,
  pairs: Generator<Pair>,
  inFlight: number,
): Promise<FillStep> {
  let failedCalls = 0
  const timed = async (put: () => Promise<unknown>): Promise<number> => {
    const sentMs = performance.now()
    for (let attempt = 1; ; attempt++) {
      try {
        await put()
        return performance.now() - sentMs
      } catch (thrown) {
        failedCalls++
        if (attempt === ATTEMPTS_MAX) throw thrown
        for (const node of system.nodes) node.check()
        await sleep(100)
      }
    }
  }
  let isFilling = true
  let slowestPutMs = 0
  let slowestSmallPutMs = 0
  const putLarge = async (): Promise<void> => {
    for (const [key, value] of pairs) {
      const ms = await timed(() => writer.put(key, value))
      slowestPutMs = Math.max(slowestPutMs, ms)
    }
    isFilling = false
  }
  const putSmall = async (): Promise<void> => {
    for (; isFilling; await sleep(SMALL_PUT_PAUSE_MS)) {
      const key = smallKey()
      slowestSmallPutMs = Math.max(slowestSmallPutMs, await timed(() => system.put(key, key)))
    }
  }
  const startMs = performance.now()
  await Promise.all([putSmall(), ...Array.from({ length: inFlight }, putLarge)])
  return { seconds: (performance.now() - startMs) / 1_000, slowestPutMs, slowestSmallPutMs, failedCalls }
}

/**
 * Reads random ones of the first `pairs` pairs.
 * @throws KvError Corrupt if one is wrong
 */
export async function checkPairs(
  system: System,
  pairs: number,
  reads: number,
  valueFor: (key: Buffer) => Buffer = valueOf,
): Promise<void> {
  let left = reads
  const read = async (): Promise<void> => {
    while (left-- > 0) {
      const key = keyOf(uniform(pairs))
      if (!(await system.get(key))?.equals(valueFor(key)))
        throw new KvError('Corrupt', `key ${key.toString('hex')} is wrong`)
    }
  }
  await Promise.all(Array.from({ length: READS_IN_FLIGHT }, read))
}

function openWriter({ side, endpoints }: System): Writer {
  if (side === 'ours') {
    const client = openClient({ endpoints })
    return { put: (key, value) => client.put(key, value), [Symbol.dispose]: () => client.close() }
  }
  const connection = new Connection(endpoints[0] as string)
  return {
    async put(key, value) {
      if (!(await connection.call(putPair(side, key, value)))) throw new KvError('TryLater', 'etcd rejected a put')
    },
    [Symbol.dispose]: () => connection.close(),
  }
}
