/** Reads and writes that go straight to a replica, without a gateway or a client library. */
import { KvError } from '@base-kv/base'
import { KvCommand, KvQuery } from '@base-kv/kv-store'
import { v1 } from '@base-kv/protocol'
import type { Range, ReadConsistency } from '@base-kv/range'
import type { SimCluster } from './sim-cluster.ts'
import type { SimNode } from './sim-node.ts'
import { retry } from './retry.ts'

export const bytes = (value: string): Uint8Array => Buffer.from(value)

export const text = (value: Uint8Array | null | undefined): string | undefined =>
  value == null ? undefined : Buffer.from(value).toString()

/** Bodies of kv.store commands. */
export const commands = {
  put: (key: string, value: string): Uint8Array =>
    v1.PutRequest.encode({ key: bytes(key), value: bytes(value) }).finish(),
  delete: (key: string): Uint8Array => v1.DeleteRequest.encode({ key: bytes(key) }).finish(),
  cas: (key: string, expect: string | null, value: string): Uint8Array =>
    v1.CompareAndSetRequest.encode({
      key: bytes(key),
      value: bytes(value),
      ...(expect === null ? {} : { expect: bytes(expect) }),
    }).finish(),
}

export interface Outcome {
  readonly error: KvError | null
  readonly reply: Uint8Array | null
}

export function propose(node: SimNode, kind: number, body: Uint8Array, range: Range = node.range): Promise<Outcome> {
  const { promise, resolve } = Promise.withResolvers<Outcome>()
  const call = (): Promise<Outcome> => {
    range.propose(kind, body, (error, reply) => resolve({ error, reply }))
    return promise
  }
  node.run(call).catch((error: KvError) => resolve({ error, reply: null }))
  return promise
}

/** @throws KvError */
export function query(
  node: SimNode,
  kind: number,
  body: Uint8Array,
  consistency: ReadConsistency = 'linearizable',
  range: Range = node.range,
): Promise<Uint8Array> {
  return node.run(async () => {
    await new Promise<void>((resolve, reject) =>
      range.read(consistency, (error) => (error ? reject(error) : resolve())),
    )
    return range.query(kind, body)
  })
}

/**
 * One attempt at one node.
 * @returns null if the write was acknowledged
 */
export const putAt = async (node: SimNode, key: string, value: string): Promise<KvError | null> =>
  (await propose(node, KvCommand.put, commands.put(key, value), node.rangeAt(key))).error

/**
 * One attempt at one node.
 * @throws KvError
 */
export async function getAt(
  node: SimNode,
  key: string,
  consistency: ReadConsistency = 'linearizable',
): Promise<string | undefined> {
  const body = v1.GetRequest.encode({ key: bytes(key) }).finish()
  return text(v1.GetReply.decode(await query(node, KvQuery.get, body, consistency, node.rangeAt(key))).value)
}

/**
 * Writes at the leader, and retries only while the write was certainly not applied.
 * @returns false if the outcome is unknown
 */
export function putOnce(cluster: SimCluster, key: string, value: string): Promise<boolean> {
  return retry(`put ${key}`, async () => {
    const error = await putAt((await cluster.leaderOf(key)).node, key, value)
    if (error?.applied === 'no') throw new KvError('TryLater', error.message)
    return error === null
  })
}

/** Writes at the leader until the write is acknowledged. It may be applied more than once. */
export async function put(cluster: SimCluster, key: string, value: string): Promise<void> {
  while (!(await putOnce(cluster, key, value)));
}

/** A linearizable read at the leader, retried until it is answered. */
export const get = (cluster: SimCluster, key: string): Promise<string | undefined> =>
  retry(`get ${key}`, async () => getAt((await cluster.leaderOf(key)).node, key))

/** Writes `count` values of about 200 bytes, 20 at a time, to the keys `PREFIX-0`, `PREFIX-1` and so on. */
export async function fill(cluster: SimCluster, count: number, prefix: string): Promise<void> {
  const value = `${prefix}${'x'.repeat(200)}`
  for (let first = 0; first < count; first += 20) {
    await Promise.all(Array.from({ length: 20 }, (_, index) => put(cluster, `${prefix}-${first + index}`, value)))
  }
}
