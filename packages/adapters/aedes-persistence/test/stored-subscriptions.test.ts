/** What is stored for a SUBSCRIBE does not depend on how a version of aedes calls the persistence. */
import { expect, jest } from '@jest/globals'
import { DRAIN_MS } from '@base-kv/mqtt-engine'
import { sleep, test } from '@base-kv/sim/stores'
import { tenant } from '../../../mqtt/mqtt-engine/test/stores.ts'
import { type Broker, publish, startServices, subscribe } from './brokers.ts'

async function filtersOf({ persistence }: Broker, client = 'c'): Promise<unknown[]> {
  const { subscriptions } = await persistence.state.inboxes.getSession({ tenant, client })
  return subscriptions!.map(({ filter }) => filter)
}

const serverSide = ({ aedes }: Broker, id: string) => Reflect.get(aedes, 'clients')[id]

/** The client hangs up while its first SUBSCRIBE is being stored, so that the others have their turn after the close. */
async function subscribeAndHangUp(one: Broker, filters: string[]): Promise<void> {
  const client = await one.connect('c')
  one.faults.around = (_call, run) => sleep(20).then(run)
  client.send(...filters.map((filter) => subscribe(filter, 1)))
  client.socket.destroy()
  await sleep(1_000)
}

test('a filter that the hook rewrites is rewritten only once, also when the session resumes', async () => {
  const one = await (await startServices()).broker()
  one.aedes.authorizeSubscribe = (_client, asked, done) => done(null, { ...asked, topic: `mine/${asked.topic}` })
  ;(await (await one.connect('c')).subscribe('a', 1)).socket.destroy()
  const resumed = await one.connect('c')
  ;(await one.connect('p')).send(publish('m', 1, { topic: 'mine/a' }))
  expect([await resumed.payloadsUpTo('m'), await filtersOf(one)]).toEqual([['m'], ['mine/a']])
})

test('the hook decides on each SUBSCRIBE that precedes a close, however late it answers', async () => {
  const one = await (await startServices()).broker()
  one.aedes.authorizeSubscribe = (_client, asked, done) =>
    setTimeout(done, 50, null, asked.topic.startsWith('secret') ? null : asked)
  await subscribeAndHangUp(one, ['a', 'secret', 'b'])
  expect(await filtersOf(one)).toEqual(['a', 'b'])
})

test('a close does not let a filter past maxTopicLevels', async () => {
  const one = await (await startServices()).broker({}, { maxTopicLevels: 4 })
  await subscribeAndHangUp(one, ['a', '1/2/3/4/5'])
  expect(await filtersOf(one)).toEqual(['a'])
})

test("a hook's error after a close stops the later requests", async () => {
  const one = await (await startServices()).broker()
  one.aedes.authorizeSubscribe = (_client, asked, done) => done(asked.topic === 'bad' ? new Error('no') : null, asked)
  await subscribeAndHangUp(one, ['a', 'bad', 'b'])
  expect(await filtersOf(one)).toEqual(['a'])
})

test('UNSUBSCRIBE removes a stored filter that the connection no longer listens to', async () => {
  const one = await (await startServices()).broker()
  const client = await (await one.connect('c')).subscribe('a', 1)
  await new Promise((resolve) => serverSide(one, 'c').unsubscribe(['a'], resolve))
  client.send({ cmd: 'unsubscribe', unsubscriptions: ['a'] })
  await client.expect('unsuback')
  expect(await filtersOf(one)).toEqual([])
})

test('UNSUBSCRIBE of an unknown filter writes once', async () => {
  const one = await (await startServices()).broker()
  const client = await one.connect('c')
  const writes = jest.spyOn(one.persistence.state.inboxes, 'unsubscribe')
  client.send({ cmd: 'unsubscribe', unsubscriptions: ['a'] })
  await client.expect('unsuback')
  expect(writes).toHaveBeenCalledTimes(1)
})

test('a filter that is refused when its session resumes stays stored, and delivers nothing', async () => {
  const one = await (await startServices()).broker()
  ;(await (await one.connect('c')).subscribe('a/b', 1)).socket.destroy()
  one.aedes.authorizeSubscribe = (_client, _asked, done) => done(null, null)
  const resumed = await one.connect('c')
  ;(await one.connect('p')).send(publish('m', 1))
  await sleep(1_000)
  expect([await filtersOf(one), resumed.payloads]).toEqual([['a/b'], []])
})

test('the application can subscribe two clients with one object', async () => {
  const one = await (await startServices()).broker()
  await Promise.all([one.connect('b'), one.connect('c')])
  const subscription = { topic: 'a', qos: 1 }
  await Promise.all(['b', 'c'].map((id) => new Promise((done) => serverSide(one, id).subscribe(subscription, done))))
  expect([await filtersOf(one, 'b'), await filtersOf(one)]).toEqual([['a'], ['a']])
})

test("a refusal of that object for one client does not change the other's QoS", async () => {
  const one = await (await startServices()).broker()
  await Promise.all([one.connect('b'), one.connect('c')])
  one.aedes.authorizeSubscribe = ({ id }, asked, done) => done(null, id === 'b' ? null : asked)
  const subscription = { topic: 'a', qos: 1 }
  await Promise.all(['c', 'b'].map((id) => new Promise((done) => serverSide(one, id).subscribe(subscription, done))))
  const { subscriptions } = await one.persistence.state.inboxes.getSession({ tenant, client: 'c' })
  expect(subscriptions).toMatchObject([{ filter: 'a', qos: 1 }])
})

test.each([
  { form: 'an object', request: { topic: '$share/g/a/b', qos: 1 } },
  { form: 'a list', request: [{ topic: '$share/g/a/b', qos: 1 }] },
  { form: 'a packet', request: { subscriptions: [{ topic: '$share/g/a/b', qos: 1 }] } },
])('the application can add every client to a group with $form that it reuses', async ({ request }) => {
  const one = await (await startServices()).broker()
  const reused = structuredClone(request)
  one.aedes.prependListener('client', (client) => client.id === 'p' || client.subscribe(reused, () => {}))
  const members = await Promise.all([one.connect('b'), one.connect('c')])
  await sleep(1_000)
  members.push(await one.connect('d'))
  await sleep(1_000)
  const jobs = Array.from({ length: 30 }, (_, at) => `job ${at}`)
  const publisher = await one.connect('p')
  for (const [at, job] of jobs.entries()) publisher.send(publish(job, 1, { messageId: at + 1 }))
  await sleep(2_000)
  expect(members.flatMap(({ payloads }) => payloads).toSorted()).toEqual(jobs.toSorted())
  expect(members.filter(({ payloads }) => payloads.length === 0)).toHaveLength(0)
})

test('a filter that the hook narrows when its session resumes delivers nothing beyond the grant', async () => {
  const one = await (await startServices()).broker()
  ;(await (await one.connect('c')).subscribe('a/#', 1)).socket.destroy()
  one.aedes.authorizeSubscribe = (_client, asked, done) => done(null, { ...asked, topic: 'a/public' })
  const resumed = await one.connect('c')
  const publisher = await one.connect('p')
  publisher.send(publish('secret', 1, { topic: 'a/secret' }), publish('public', 1, { topic: 'a/public', messageId: 2 }))
  await sleep(1_000)
  expect(resumed.payloads).toEqual(['public'])
})

test('a listener of subscribe can store another filter for another client', async () => {
  const one = await (await startServices()).broker()
  const client = await (await one.connect('clean', { clean: true })).subscribe('a', 1)
  one.aedes.on('subscribe', () => void one.persistence.addSubscriptions({ id: 'c' }, [{ topic: 'other', qos: 1 }]))
  await client.subscribe('a', 1)
  await sleep(500)
  expect(await filtersOf(one)).toEqual(['other'])
})

test('a member can join its group again while its old listener is being removed', async () => {
  const one = await (await startServices()).broker()
  const client = await (await one.connect('c', { clean: true, keepalive: 0 })).subscribe('$share/g/a/b', 1)
  one.aedes.authorizeSubscribe = (_client, asked, done) => setTimeout(done, 200, null, asked)
  client.send({ cmd: 'unsubscribe', unsubscriptions: ['$share/g/a/b'] })
  await client.expect('unsuback')
  await sleep(DRAIN_MS - 100)
  await client.subscribe('$share/g/a/b', 1)
  await sleep(1_000)
  ;(await one.connect('p')).send(publish('job', 1))
  expect(await client.payloadsUpTo('job')).toEqual(['job'])
})

test('a session without subscriptions resumes without a write to them', async () => {
  const one = await (await startServices()).broker()
  ;(await one.connect('c')).socket.destroy()
  const writes = jest.spyOn(one.persistence.state.inboxes, 'unsubscribe')
  const [connack] = (await one.connect('c')).all('connack')
  expect([connack?.sessionPresent, writes.mock.calls]).toEqual([true, []])
})

test('a filter that the hook refuses and then grants is not stored after a close', async () => {
  const one = await (await startServices()).broker()
  one.aedes.authorizeSubscribe = (_client, asked, done) => {
    if (asked.topic === 'secret') done(null, null)
    done(null, asked)
  }
  await subscribeAndHangUp(one, ['a', 'secret', 'b'])
  expect(await filtersOf(one)).toEqual(['a', 'b'])
})

test.each([
  { isFirstGranted: false, granted: [0x80], filters: [] },
  { isFirstGranted: true, granted: [1], filters: ['a'] },
])('SUBACK and the session follow the first of two answers (granted: $isFirstGranted)', async (expected) => {
  const one = await (await startServices()).broker()
  one.aedes.authorizeSubscribe = (_client, asked, done) => {
    done(null, expected.isFirstGranted ? asked : null)
    done(null, expected.isFirstGranted ? null : asked)
  }
  const client = await one.connect('c')
  client.send(subscribe('a', 1))
  await sleep(1_000)
  expect([client.all('suback')[0]?.granted, await filtersOf(one)]).toEqual([expected.granted, expected.filters])
})

test('a hook that refuses a login and then accepts it leaves the session alone', async () => {
  const one = await (await startServices()).broker()
  const owner = await (await one.connect('c')).subscribe('a', 1)
  one.aedes.authenticate = (_client, _user, _password, done) => {
    done(null, false)
    done(null, true)
  }
  const stranger = one.open()
  stranger.send({ cmd: 'connect', clientId: 'c', clean: true })
  await sleep(1_000)
  expect([await filtersOf(one), owner.socket.destroyed, stranger.socket.destroyed]).toEqual([['a'], false, true])
})
