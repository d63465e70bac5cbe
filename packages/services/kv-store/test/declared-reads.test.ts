/** A command that reads a key which it has not declared blocks a node whose reads are slow. */
import { expect, jest } from '@jest/globals'
import { v1 } from '@base-kv/protocol'
import { noBalancers, sleep, splitAt, startNodes, test } from '@base-kv/sim/nodes'
import { until } from '@base-kv/test-kit'
import { commands } from '../src/commands/table.ts'
import { KvCommand, KvCoprocessor } from '../src/index.ts'

const nameOf = (kind: number) => Object.keys(KvCommand).find((name) => KvCommand[name] === kind)!
const textOf = (key) => (typeof key === 'string' ? key : Buffer.from(key).toString('latin1'))

/** A view of `state` that notes the keys which are read through it. */
const noting = (state, keys: Set<string>) =>
  new Proxy(state, {
    get(target, name) {
      const member = target[name]
      if (typeof member !== 'function') return member
      return (...values) => {
        if (name === 'get' || name === 'getStored') keys.add(textOf(values[0]))
        return member.apply(target, values)
      }
    },
  })

test('each command reads only the keys that it declares', async () => {
  const [readers, undeclared] = [new Set<string>(), new Set<string>()]
  const { mutate } = KvCoprocessor.prototype
  jest.spyOn(KvCoprocessor.prototype, 'mutate').mockImplementation(function (this: KvCoprocessor, kind, body, state) {
    const [declared, read] = [new Set<string>(), new Set<string>()]
    if (this.mayRead(kind)) this.rehearse(kind, body, noting(state, declared))
    const reply = mutate.call(this, kind, body, noting(state, read))
    if (read.size > 0) readers.add(nameOf(kind))
    for (const key of read.difference(declared)) undeclared.add(`${nameOf(kind)} ${key}`)
    return reply
  })
  const cluster = await startNodes(1, { settings: noBalancers, latencyMs: 1 })
  const { client, nodes } = cluster
  await until('the range is upgraded', () => nodes[0]!.range.level >= 4)
  await splitAt(cluster, 'm')
  const put = (key: string) => ({ put: { key, value: '1' } })
  await client.put('a', '1')
  await client.compareAndSet('a', { expect: '1', value: '2' })
  await client.increment('a')
  await client.batch([put('b'), put('c'), { delete: { key: 'a' } }])
  await client.txn({ checks: [{ key: 'b', value: '1' }], gets: ['c'], writes: [put('d')] })
  await client.txn({ checks: [{ key: 'b', value: '1' }], gets: ['x'], writes: [put('e'), put('y')] })
  await client.txn({ writes: [{ increment: { key: 'b', delta: 1 } }, { increment: { key: 'y', delta: 1 } }] })
  await client.put('b', '1', { keepTtl: true })
  await client.batch([put('b'), put('y')], { keepTtl: true })
  await client.deleteRange({ prefix: 'c' })
  await client.delete('d')
  const removal = v1.RemoveRequest.encode({ keys: [{ key: Buffer.from('e'), revision: 1 }] }).finish()
  await cluster.channel(nodes[0]!).unary('/basekv.v1.KV/Remove', removal)
  const lease = await client.lease({ ttlMs: 1_000, keepAlive: false })
  await lease.renew()
  await sleep(5_000)

  expect([...undeclared]).toEqual([])
  const declaring = [...commands.values()].filter(({ readKeys }) => readKeys).map(({ kind }) => nameOf(kind))
  expect([...readers].sort()).toEqual(declaring.sort())
})
