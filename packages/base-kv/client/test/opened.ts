/** Clients and clusters that a test opens. All are closed after the test. */
import { KvError } from '@base-kv/base'
import { VirtualTime } from '@base-kv/test-kit'
import { afterEach, expect } from '@jest/globals'
import { type ClientOptions, type SnapshotClient, openClient } from '../src/internal.ts'
import { realDeps } from '../src/options.ts'
import { FakeCluster, strangeServer } from './fake-cluster.ts'

export const closing: (() => void | Promise<void>)[] = []

afterEach(async () => {
  for (const close of closing.splice(0).reverse()) await close()
})

export async function startCluster(count: number, change?: (cluster: FakeCluster) => void): Promise<FakeCluster> {
  const cluster = await FakeCluster.start(count, change)
  closing.push(() => cluster.stop())
  return cluster
}

export function open(options: ClientOptions): SnapshotClient {
  const client = openClient(options)
  closing.push(() => client.close())
  return client
}

export async function openCluster(...args: Parameters<typeof startCluster>) {
  const cluster = await startCluster(...args)
  return { cluster, client: open({ endpoints: cluster.endpoints }) }
}

/** A client whose deadlines and back-offs pass only when the test advances `time`. */
export function openOnVirtualTime(options: ClientOptions): { client: SnapshotClient; time: VirtualTime } {
  const time = new VirtualTime()
  const client = openClient(options, { ...realDeps, clock: time, timers: time })
  closing.push(() => client.close())
  return { client, time }
}

/** Advances time until `call` settles. The node must answer reads: one before each step flushes earlier replies. */
export async function advanceThrough<T>(call: Promise<T>, client: SnapshotClient, time: VirtualTime): Promise<T> {
  let isSettled = false
  void Promise.allSettled([call]).then(() => (isSettled = true))
  for (await client.get('barrier'); !isSettled; await client.get('barrier')) time.advance(10)
  return call
}

export async function startStrange(answerTo: Parameters<typeof strangeServer>[0]): Promise<string> {
  const server = await strangeServer(answerTo)
  closing.push(() => server.close())
  return server.address
}

export const textOf = (bytes: Uint8Array | undefined): string | undefined => bytes && Buffer.from(bytes).toString()

export async function errorFrom(promise: Promise<unknown>): Promise<KvError> {
  const error = await promise.then(
    () => new Error('it succeeded'),
    (thrown: unknown) => thrown,
  )
  expect(error).toBeInstanceOf(KvError)
  return error as KvError
}

export async function collect<T>(items: AsyncIterable<T>): Promise<T[]> {
  const all: T[] = []
  for await (const item of items) all.push(item)
  return all
}

export async function putsUntil(client: SnapshotClient, condition: () => boolean): Promise<void> {
  while (!condition()) await client.put('k', 'v')
}
