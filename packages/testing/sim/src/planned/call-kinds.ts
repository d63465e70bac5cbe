/** Every kind of call, by each transport. A step uses only its caller's own keys, so it knows the exact result. */
import { strict as assert } from 'node:assert'
import { randomUUID } from 'node:crypto'
import type { SnapshotClient } from '@base-kv/client/internal'
import { v1 } from '@base-kv/protocol'
import type { RpcChannel } from '@base-kv/rpc'
import type { NodeAdmin } from '../scripted/node-admin.ts'
import { bytes, text } from '../scripted/requests.ts'

export interface Step {
  /** Two prefixes, which are often in different ranges. */
  readonly here: string
  readonly there: string
  /** No earlier step had it. */
  readonly value: string
}

type Kinds<Transport> = Readonly<Record<string, (transport: Transport, step: Step) => Promise<void>>>

const TIMEOUT_MS = 5_000

export const libraryCalls: Kinds<SnapshotClient> = {
  async 'put and get'(client, { here, value }) {
    await client.put(`${here}key`, value)
    assert.equal(await client.getText(`${here}key`), value)
  },
  async 'compare-and-set and delete'(client, { here, value }) {
    assert.ok((await client.compareAndSet(`${here}${value}`, { expect: null, value })).succeeded)
    await client.delete(`${here}${value}`)
  },
  async increment(client, { here }) {
    assert.equal((await client.increment(`${here}counter`)) + 1, await client.increment(`${here}counter`))
  },
  async 'batch and snapshot'(client, { here, there, value }) {
    await client.batch([here, there].map((prefix) => ({ put: { key: `${prefix}pair`, value } })))
    await using snapshot = await client.snapshot()
    assert.equal(text(await snapshot.get(`${there}pair`)), value)
  },
  async transact(client, { here, there, value }) {
    await client.transact(async (tx) => {
      await tx.get(`${here}account`)
      for (const prefix of [here, there]) tx.put(`${prefix}account`, value)
    })
    assert.equal(await client.getText(`${there}account`), value)
  },
  async 'scan and delete a span'(client, { here, value }) {
    const prefix = `${here}${value}/`
    await client.batch(Array.from('123', (name) => ({ put: { key: prefix + name, value } })))
    const scanned: (string | undefined)[] = []
    for await (const { key } of client.scan({ prefix })) scanned.push(text(key)?.at(-1))
    assert.equal(scanned.join(''), '123')
    assert.equal(await client.deleteRange({ prefix }), 3)
  },
  async 'lock and renew'(client, { here }) {
    const lock = await client.lock(`${here}lock`)
    await lock.renew()
    await lock.release()
  },
}

export async function http(
  admin: NodeAdmin,
  method: string,
  path: string,
  body = '',
  isKeyed = false,
): Promise<string> {
  const headers = isKeyed ? { 'idempotency-key': randomUUID() } : {}
  const response = await admin.request(path, { method, headers, body })
  if (response.status >= 300) throw new Error(`${method} returned ${response.status}: ${response.text}`)
  return response.text
}

const httpIncrements =
  (isKeyed: boolean): Kinds<NodeAdmin>[string] =>
  async (admin, { here }) => {
    const body = JSON.stringify({ key: `${here}counter` })
    const next = async (): Promise<number> => JSON.parse(await http(admin, 'POST', '/increment', body, isKeyed)).value
    assert.equal((await next()) + 1, await next())
  }

export const httpCalls: Kinds<NodeAdmin> = {
  async 'put, get and delete'(admin, { here, value }) {
    await http(admin, 'PUT', `/kv/${here}key`, value)
    assert.equal(await http(admin, 'GET', `/kv/${here}key`), value)
    await http(admin, 'DELETE', `/kv/${here}key`)
  },
  increment: httpIncrements(false),
  'increment with an idempotency key': httpIncrements(true),
  async 'txn and list'(admin, { here, there, value }) {
    const writes = [here, there].map((prefix) => ({ put: { key: `${prefix}pair`, value } }))
    await http(admin, 'POST', '/txn', JSON.stringify({ writes }))
    assert.equal(JSON.parse(await http(admin, 'GET', `/kv?limit=1&prefix=${there}pair`)).items[0]?.value, value)
  },
}

const unary = (channel: RpcChannel, method: string, request: { finish(): Uint8Array }, isKeyed = false) =>
  channel.unary(`/basekv.v1.KV/${method}`, request.finish(), {
    deadlineMs: TIMEOUT_MS,
    metadata: isKeyed ? { 'idempotency-key': randomUUID() } : {},
  })

export const unaryPut = (channel: RpcChannel, key: string, isKeyed = false): Promise<unknown> =>
  unary(channel, 'Put', v1.PutRequest.encode({ key: bytes(key), value: bytes('x') }), isKeyed)

const unaryGet = async (channel: RpcChannel, key: Uint8Array): Promise<string | undefined> =>
  text(v1.GetReply.decode(await unary(channel, 'Get', v1.GetRequest.encode({ key }))).value ?? undefined)

const unaryIncrements =
  (isKeyed: boolean): Kinds<RpcChannel>[string] =>
  async (channel, { here }) => {
    const key = bytes(`${here}counter`)
    const next = async (): Promise<number> =>
      v1.IncrementReply.decode(await unary(channel, 'Increment', v1.IncrementRequest.encode({ key }), isKeyed)).value
    assert.equal((await next()) + 1, await next())
  }

export const unaryCalls: Kinds<RpcChannel> = {
  async 'put, get and delete'(channel, { here, value }) {
    const key = bytes(`${here}key`)
    await unary(channel, 'Put', v1.PutRequest.encode({ key, value: bytes(value) }))
    assert.equal(await unaryGet(channel, key), value)
    await unary(channel, 'Delete', v1.DeleteRequest.encode({ key }))
  },
  increment: unaryIncrements(false),
  'increment with an idempotency key': unaryIncrements(true),
  async txn(channel, { here, there, value }) {
    const writes = [here, there].map((prefix) => ({ key: bytes(`${prefix}pair`), value: bytes(value) }))
    await unary(channel, 'Txn', v1.TxnRequest.encode({ writes }))
    assert.equal(await unaryGet(channel, bytes(`${there}pair`)), value)
  },
}
