/** The server's subscriptions leave nothing behind, and survive a refusal by the emitter. */
import { setTimeout as sleep } from 'node:timers/promises'
import { describe, expect, jest } from '@jest/globals'
import { KvError } from '@base-kv/base'
import { DRAIN_MS } from '@base-kv/mqtt-engine'
import { test } from '@base-kv/sim/stores'
import { send, settle, subscribeAll, unsubscribe } from '../../../mqtt/mqtt-engine/test/exchanges.ts'
import { tenant } from '../../../mqtt/mqtt-engine/test/stores.ts'
import { publish, startServices } from './servers.ts'

const GROUP = '$share/g/a/b'

async function start() {
  const stores = await startServices()
  const at = await stores.broker()
  const [on, off] = [jest.spyOn(at.mq, 'on'), jest.spyOn(at.mq, 'removeListener')]
  const members = async () =>
    (await at.state.routes.list({ tenant })).routes?.filter(({ group }) => group).map(({ receiver }) => receiver)
  return { stores, at, on, members, listeners: () => on.mock.calls.length - off.mock.calls.length }
}

describe.each([true, false])('a client (clean: %s)', (clean) => {
  test('that disconnects while it subscribes leaves no listener, and is a member only if its session says so', async () => {
    const { stores, at, members, listeners } = await start()
    at.faults.around = at.faults.aroundRoutes = (_call, run) =>
      sleep(2)
        .then(run)
        .finally(() => sleep(2))
    const ids = Array.from({ length: 40 }, (_, n) => `c${n}`)
    const visit = async (clientId: string, n: number) => {
      const client = at.open()
      client.send({ cmd: 'connect', clientId, clean }, subscribeAll(['a/+', 1], [GROUP, 1]))
      await sleep(n)
      client.socket.destroy()
      await settle()
      return client.received.length
    }
    // The connections end before, between and after the two replies.
    expect(new Set(await Promise.all(ids.map(visit)))).toEqual(new Set([0, 1, 2]))
    // The broker listens for the late jobs of clean members.
    await sleep(DRAIN_MS)
    const sessions = await Promise.all(ids.map(stores.session))
    const subscribed = ids.filter((_id, n) => sessions[n]?.subscriptions)
    expect([listeners(), at.server.clients, (await members())?.sort()]).toEqual([0, 0, subscribed.sort()])
  })

  test('stops listening some time after it has left a group', async () => {
    const { at, listeners } = await start()
    await send(await (await at.connect('c', { clean })).subscribe(GROUP, 1), unsubscribe(GROUP))
    expect(listeners()).toBe(1)
    await sleep(DRAIN_MS)
    expect(listeners()).toBe(0)
  })

  test('is refused a filter for which the emitter has no room, and gets it later', async () => {
    const { at, on, members } = await start()
    const client = await at.connect('c', { protocolVersion: 5, properties: { sessionExpiryInterval: clean ? 0 : 60 } })
    const refuse: typeof at.mq.on = (_filter, _listener, done) =>
      (done as (error: Error) => never)(new KvError('BadRequest', 'too many filters'))
    on.mockImplementationOnce(refuse).mockImplementationOnce(refuse)
    await send(client, subscribeAll(['a/b', 1], [GROUP, 1], ['c', 1]), publish('missed'))
    expect(await members()).toEqual([])
    await send(client, subscribeAll(['a/b', 1]), publish('received'))
    expect([client.all('suback').map(({ granted }) => granted), client.payloads]).toEqual([
      [[0x97, 0x97, 1], [1]],
      ['received'],
    ])
  })
})

test('a resumed session leaves a group that its user may no longer read', async () => {
  const { at, members } = await start()
  await (await (await at.connect('c')).subscribe(GROUP, 1)).disconnect()
  at.permissions.maySubscribe = () => false
  expect((await at.connect('c')).received).toMatchObject([{ returnCode: 0, sessionPresent: true }])
  expect(await members()).toEqual([])
})
