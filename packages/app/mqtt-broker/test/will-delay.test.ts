/** When a will with a Will Delay Interval is published, also across takeovers and failures. */
import { expect } from '@jest/globals'
import { inboxCalls } from '@base-kv/state-client'
import { sleep, test } from '@base-kv/sim/stores'
import { until } from '@base-kv/test-kit'
import { HEARTBEAT_MS, lasting, sleepUntil, startCluster, tenant, unavailable } from './failing-brokers.ts'

const withWill = (willDelayInterval: number, expirySeconds = 300, payload = 'gone') =>
  lasting(expirySeconds, { will: { topic: 'will', payload, qos: 1, properties: { willDelayInterval } } })

/** The watcher is connected to the third broker. */
async function start() {
  const cluster = await startCluster()
  const [one, two, three] = await cluster.brokers()
  const watcher = await (await three.connect('watcher')).subscribe('will', 1)

  /** Expects one will, between these times after `sinceMs`. */
  async function expectWill(sinceMs: number, earliestMs: number, latestMs = earliestMs + 500) {
    await sleepUntil(sinceMs + earliestMs - 100)
    if (earliestMs > 0) expect(watcher.payloads).toEqual([])
    await sleepUntil(sinceMs + latestMs)
    expect(watcher.payloads).toEqual(['gone'])
    await sleep(40_000)
    expect(watcher.payloads).toEqual(['gone'])
  }

  async function expectNone() {
    await sleep(60_000)
    expect(watcher.payloads).toEqual([])
  }

  const { state } = cluster.access()
  const owner = async () => (await state.inboxes.getWill({ tenant, client: 'c' })).will?.broker
  return { cluster, one, two, three, watcher, expectWill, expectNone, owner }
}

test.each([
  [10, 300, 10],
  [30, 10, 10],
  [30, 0, 0],
  [0, 300, 0],
  [0xffff_ffff, 10, 10],
])('[MQTT-3.1.2-8] a will with delay %i and session expiry %i is due after %i s', async (delay, expiry, due) => {
  const { one, expectWill, owner } = await start()
  ;(await one.connect('c', withWill(delay, expiry))).socket.destroy()
  await expectWill(Date.now(), due * 1_000)
  expect(await owner()).toBeUndefined()
})

test('a delay beyond the range of a timer does not end at once', async () => {
  const { one, expectNone, owner } = await start()
  ;(await one.connect('c', withWill(0xffff_ffff, 0xffff_ffff))).socket.destroy()
  await expectNone()
  expect(await owner()).toBe(one.id)
})

test('[MQTT-3.1.2-10] DISCONNECT discards the will, unless its reason is 0x04', async () => {
  const { one, expectWill } = await start()
  await (await one.connect('normal', withWill(5, 300, 'discarded'))).disconnect()
  ;(await one.connect('c', withWill(10))).send({ cmd: 'disconnect', reasonCode: 4 })
  await expectWill(Date.now(), 10_000)
})

test('a DISCONNECT that shortens the session shortens the delay', async () => {
  const { one, expectWill } = await start()
  const client = await one.connect('c', withWill(30))
  client.send({ cmd: 'disconnect', reasonCode: 4, properties: { sessionExpiryInterval: 3 } })
  await expectWill(Date.now(), 3_000)
})

test('[MQTT-3.1.3-9] resuming the session at any broker cancels the will', async () => {
  const { one, two, expectNone } = await start()
  const successors = [withWill(10), withWill(0), lasting(300), {}]
  const cases = [one, two].flatMap((at) =>
    successors.flatMap((fields) => [null, 0, 9_000].map((afterMs) => ({ at, fields, afterMs }))),
  )
  const clients = await Promise.all(
    cases.map(async ({ at, fields, afterMs }, index) => {
      const first = await one.connect(`c${index}`, withWill(10))
      if (afterMs !== null) first.socket.destroy()
      await sleep(afterMs ?? 0)
      return at.connect(`c${index}`, fields)
    }),
  )
  await expectNone()
  expect(clients.filter(({ socket }) => socket.destroyed)).toEqual([])
})

test.each(['one', 'two'] as const)('the delay starts again after a resume at broker %s', async (name) => {
  const { expectWill, ...brokers } = await start()
  ;(await brokers.one.connect('c', withWill(10, 300, 'first'))).socket.destroy()
  await sleep(5_000)
  ;(await brokers[name].connect('c', withWill(10))).socket.destroy()
  await expectWill(Date.now(), 10_000)
})

test.each([
  ['one', 'connected'],
  ['two', 'connected'],
  ['one', 'waiting'],
  ['two', 'waiting'],
] as const)('[MQTT-3.1.2-8] Clean Start at broker %s publishes the will of a %s client', async (name, state) => {
  const { expectWill, ...brokers } = await start()
  const first = await brokers.one.connect('c', withWill(10))
  if (state === 'waiting') first.socket.destroy()
  await sleep(1_000)
  const sinceMs = Date.now()
  await brokers[name].connect('c', { ...withWill(10, 300, 'second'), clean: true })
  await expectWill(sinceMs, 0)
})

test('a client that returns while its will is being published does not get it published twice', async () => {
  const { one, two, watcher } = await start()
  ;(await one.connect('c', withWill(10))).socket.destroy()
  one.faults.aroundRoutes = (_call, run) => sleep(1_000).then(run)
  await sleep(10_500)
  await two.connect('c', lasting(300))
  await sleep(10_000)
  expect(watcher.payloads).toEqual(['gone'])
})

test.each([
  ['dies', 'connected'],
  ['dies', 'waiting'],
  ['shuts down', 'connected'],
  ['shuts down', 'waiting'],
])('the delay holds if the broker %s while the client is %s', async (how, state) => {
  const { one, expectWill } = await start()
  const client = await one.connect('c', withWill(20))
  const sinceMs = Date.now()
  if (state === 'waiting') {
    client.socket.destroy()
    await sleep(5_000)
  }
  await (how === 'dies' ? one.kill() : one.server.close())
  const isUnobserved = how === 'dies' && state === 'connected'
  await expectWill(sinceMs, 20_000, 20_500 + (isUnobserved ? HEARTBEAT_MS : 0))
})

test('a short delay ends when the death of the broker is noticed', async () => {
  const { one, expectWill } = await start()
  await one.connect('c', withWill(1))
  one.kill()
  await expectWill(Date.now(), 2 * HEARTBEAT_MS, 4 * HEARTBEAT_MS + 500)
})

test('the session of a dead broker ends the delay when it expires', async () => {
  const { one, expectWill } = await start()
  await one.connect('c', withWill(100, 15))
  one.kill()
  await expectWill(Date.now(), 15_000, 16_000 + HEARTBEAT_MS)
})

test.each([1_000, 15_000])('[MQTT-3.1.3-9] a resume %i ms after the broker died cancels the will', async (afterMs) => {
  const { one, two, three, expectNone } = await start()
  for (const id of ['c', 'd', 'e', 'f']) await one.connect(id, withWill(20))
  one.kill()
  await sleep(afterMs)
  await Promise.all([two.connect('c', withWill(20)), three.connect('d', withWill(20))])
  await Promise.all([two.connect('e', lasting(300)), three.connect('f', lasting(300))])
  await expectNone()
})

test('[MQTT-3.1.3-9] a broker that claims a will while its client resumes there does not publish the new one', async () => {
  const { one, two, three, expectNone, owner } = await start()
  await one.connect('c', withWill(20))
  const { around } = three.faults
  three.faults.around = unavailable
  two.faults.around = (call, run) =>
    call.write && call.kind === inboxCalls.putWill.kind
      ? until('it has claimed the will', async () => (await owner()) === two.id).then(run)
      : run()
  one.kill()
  await two.connect('c', withWill(20))
  three.faults.around = around
  await expectNone()
})

test.each([300, 3_000])('the will survives the death of its heir, with session expiry %i', async (expiry) => {
  const { one, two, three, expectWill, owner } = await start()
  await one.connect('c', withWill(30, expiry))
  const { around } = three.faults
  three.faults.around = unavailable
  one.kill()
  const sinceMs = Date.now()
  await until('it is claimed', async () => (await owner()) === two.id)
  await sleep(1_000)
  two.kill()
  three.faults.around = around
  await expectWill(sinceMs, 30_000, 30_500 + 4 * HEARTBEAT_MS)
})

test('a restarted broker continues the delay', async () => {
  const { cluster, one, expectWill } = await start()
  ;(await one.connect('c', withWill(30))).socket.destroy()
  const sinceMs = Date.now()
  await sleep(1_000)
  one.kill()
  await cluster.broker({ id: one.id })
  await expectWill(sinceMs, 30_000)
})

test.each([300, 3_000])(
  'a broker that was taken for dead disconnects its client, which cancels the will; session expiry %i',
  async (expiry) => {
    const { one, expectNone } = await start()
    const client = await one.connect('c', withWill(40, expiry))
    const resume = one.pause()
    await sleep(12_000)
    resume()
    await until('it is disconnected', () => client.socket.destroyed, 8 * HEARTBEAT_MS)
    const back = await one.connect('c', withWill(40, expiry))
    await expectNone()
    expect([back.all('connack')[0]?.sessionPresent, back.socket.destroyed]).toEqual([true, false])
  },
)

test('a will that falls due while its broker is paused is published once', async () => {
  const { one, expectWill } = await start()
  ;(await one.connect('c', withWill(15))).socket.destroy()
  const sinceMs = Date.now()
  await sleep(1_000)
  setTimeout(one.pause(), 20_000)
  await expectWill(sinceMs, 15_000)
})

test.each([
  ['around', 0, 20_000 + 4 * HEARTBEAT_MS + 3_000],
  ['around', 19_000, 22_000 + 4 * HEARTBEAT_MS],
  ['aroundRoutes', 19_000, 22_000 + 4 * HEARTBEAT_MS],
] as const)('the will is published although calls (%s) fail after %i ms', async (calls, fromMs, latestMs) => {
  const { one, expectWill } = await start()
  const client = await one.connect('c', withWill(20))
  const working = one.faults[calls]
  setTimeout(() => (one.faults[calls] = unavailable), fromMs)
  setTimeout(() => (one.faults[calls] = working), fromMs + 3_000)
  await sleep(10)
  client.socket.destroy()
  await expectWill(Date.now(), 20_000, latestMs)
})

test.each(['one', 'two'] as const)('a resume at broker %s that gets no CONNACK leaves a will', async (name) => {
  const { expectWill, ...brokers } = await start()
  ;(await brokers.one.connect('c', withWill(10))).socket.destroy()
  await sleep(1_000)
  brokers[name].faults.around = async (call, run) => {
    const reply = await run()
    return call.write && call.kind === inboxCalls.putWill.kind ? unavailable() : reply
  }
  const refused = await brokers[name].connect('c', withWill(10))
  expect(refused.all('connack')[0]?.reasonCode).toBe(0x88)
  await expectWill(Date.now(), 10_000)
})
