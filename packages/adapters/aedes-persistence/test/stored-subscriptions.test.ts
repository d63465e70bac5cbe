/** What is stored for a SUBSCRIBE does not depend on how a version of aedes calls the persistence. */
import { expect, jest } from '@jest/globals'
import { sleep, test } from '@base-kv/sim/stores'
import { tenant } from '../../../services/mqtt-engine/test/stores.ts'
import { type Broker, publish, startServices, subscribe } from './brokers.ts'

async function filtersOf({ persistence }: Broker): Promise<unknown[]> {
  const { subscriptions } = await persistence.state.inboxes.getSession({ tenant, client: 'c' })
  return subscriptions!.map(({ filter }) => filter)
}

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

test('a close does not let a filter past maxSubscriptions', async () => {
  const one = await (await startServices()).broker()
  Object.assign(one.aedes, { maxSubscriptions: 1 })
  await subscribeAndHangUp(one, ['a', 'b'])
  expect(await filtersOf(one)).toEqual(['a'])
})

test('a session without subscriptions resumes without a write to them', async () => {
  const one = await (await startServices()).broker()
  ;(await one.connect('c')).socket.destroy()
  const writes = jest.spyOn(one.persistence.state.inboxes, 'unsubscribe')
  const [connack] = (await one.connect('c')).all('connack')
  expect([connack?.sessionPresent, writes.mock.calls]).toEqual([true, []])
})
