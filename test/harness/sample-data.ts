/** Data in all four stores, written and checked through the public gRPC API, for the compatibility tests. */
import assert from 'node:assert/strict'
import { join } from 'node:path'
import type { SnapshotClient } from '@base-kv/client/internal'
import grpc from '@grpc/grpc-js'
import { loadSync } from '@grpc/proto-loader'
import { root } from './cli.ts'

const files = ['dist', 'inbox', 'retain'].map((name) => `basekv/v1/${name}.proto`)
const definition = loadSync(files, { includeDirs: [join(root, 'proto')], defaults: true, longs: Number })

async function call(endpoint: string, service: string, method: string, request: object) {
  const Client = grpc.makeClientConstructor(definition[`basekv.v1.${service}`] as grpc.ServiceDefinition, service)
  const client = new Client(endpoint, grpc.credentials.createInsecure())
  return new Promise<{ routes: { route: { receiver: string } }[]; messages: { packet: Buffer }[] }>(
    (resolve, reject) => {
      const done = (error: Error | null, reply: never) => (error ? reject(error) : resolve(reply))
      client[method]!({ tenant: 'sample', ...request }, { deadline: Date.now() + 30_000 }, done)
    },
  ).finally(() => client.close())
}

const PREFIXES = ['a', 'm', 'z']
const pairs = (prefix: string) =>
  Array.from({ length: 100 }, (_, i) => [`${prefix}${100 + i}`, `${prefix}${i} `.repeat(i)] as const)
const isDeleted = (key: string) => key.endsWith('7')

/** Samples with different names do not overlap. */
export async function writeSample(kv: SnapshotClient, endpoint: string, name: string): Promise<void> {
  const all = PREFIXES.flatMap((prefix) => pairs(`${prefix}/${name}/`))
  await Promise.all(all.map(([key]) => kv.put(key, 'overwritten')))
  const message = { topic: `${name}/topic`, qos: 1, packet: Buffer.from(name) }
  const filter = `${name}/#`
  await call(endpoint, 'InboxStore', 'Subscribe', { client: name, subscriptions: [{ filter, qos: 1 }], create: true })
  await Promise.all([
    call(endpoint, 'DistWorker', 'AddRoutes', { routes: [{ filter, receiver: name, incarnation: 1, qos: 1 }] }),
    call(endpoint, 'InboxStore', 'Insert', { messages: [message], targets: [{ client: name, messages: [0], filter }] }),
    call(endpoint, 'RetainStore', 'Retain', { messages: [message] }),
    ...all.map(([key, value]) => (isDeleted(key) ? kv.delete(key) : kv.put(key, value))),
  ])
}

/** @throws AssertionError unless the stores hold exactly what `writeSample` wrote */
export async function assertSample(kv: SnapshotClient, endpoint: string, name: string): Promise<void> {
  for (const prefix of PREFIXES.map((first) => `${first}/${name}/`)) {
    const found = []
    for await (const { key, value } of kv.scan({ prefix }))
      found.push([key, value].map((one) => Buffer.from(one).toString()))
    assert.deepEqual(
      found,
      pairs(prefix).filter(([key]) => !isDeleted(key)),
    )
  }
  const { routes } = await call(endpoint, 'DistWorker', 'MatchTopics', { topics: [`${name}/topic`] })
  assert.deepEqual(
    routes.map(({ route }) => route.receiver),
    [name],
  )
  const queued = await call(endpoint, 'InboxStore', 'Fetch', { client: name })
  const retained = await call(endpoint, 'RetainStore', 'MatchRetained', { filter: `${name}/+` })
  for (const { messages } of [queued, retained])
    assert.deepEqual(
      messages.map(({ packet }) => String(packet)),
      [name],
    )
}
