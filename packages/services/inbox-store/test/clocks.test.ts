/** Sessions whose time begins by one clock and ends by another, one of them an hour off. */
import { expect } from '@jest/globals'
import { v1 } from '@base-kv/protocol'
import { test } from '@base-kv/sim/stores'
import { startInboxes } from './inbox-cluster.ts'

const { INBOX_DONE, NO_SESSION } = v1.InboxResult
const HOUR_MS = 3_600_000
const tenant = 't'

const offs = [-HOUR_MS, HOUR_MS]
const whens = [['leaves'], ['comes back'], ['leaves', 'comes back']]

test.each(
  ['the node that leads', 'its broker'].flatMap((whose) =>
    whens.flatMap((when) => offs.map((offMs) => ({ whose, when, offMs }))),
  ),
)(
  'a client that was away for a second has its session, one that was for long has not: $whose is $offMs ms off when the client $when',
  async ({ whose, when, offMs }) => {
    const { service, inboxes } = await startInboxes()
    const of = { tenant, client: `${whose} ${when.join()} ${offMs}` }
    let trueMs = service.time.nowMs
    /** @returns what the broker takes for the time */
    const setClocks = (now: string): { readonly nowMs: number } => {
      const wrongMs = trueMs + (when.includes(now) ? offMs : 0)
      service.time.nowMs = whose === 'its broker' ? trueMs : wrongMs
      return { nowMs: whose === 'its broker' ? wrongMs : trueMs }
    }
    const leave = async () => {
      const { session } = await inboxes.attach({ ...of, ...setClocks('leaves'), expirySeconds: 60 })
      await inboxes.detach({ ...of, ...setClocks('leaves') })
      return session!.version!.incarnation
    }

    const incarnation = await leave()
    trueMs += 1_000
    const now = setClocks('comes back')
    const messages = [{ topic: 'x', qos: 1, packet: Buffer.from('p') }]
    const targets = [{ client: of.client, messages: [0] }]
    expect((await inboxes.insert({ tenant, ...now, messages, targets })).results).toEqual([INBOX_DONE])
    expect((await inboxes.getSession({ ...of, ...now })).result).toBe(INBOX_DONE)
    expect((await inboxes.fetch({ ...of, ...now })).messages).toHaveLength(1)
    expect(await leave()).toBe(incarnation)

    trueMs += HOUR_MS + 60_001
    const later = setClocks('comes back')
    expect((await inboxes.getSession({ ...of, ...later })).result).toBe(NO_SESSION)
    expect((await inboxes.attach({ ...of, ...later })).session!.version!.incarnation).not.toBe(incarnation)
  },
)

test('a broker whose clock stands still keeps no session for good', async () => {
  const { service, inboxes } = await startInboxes()
  const of = { tenant, client: 'still' }
  await inboxes.attach({ ...of, expirySeconds: 60 })
  await inboxes.detach(of)
  service.time.nowMs += HOUR_MS + 60_001
  expect((await inboxes.getSession({ ...of, nowMs: 1 })).result).toBe(NO_SESSION)
})

test('as long as the clocks agree a session ends on time', async () => {
  const { service, inboxes } = await startInboxes()
  const of = { tenant, client: 'on time' }
  await inboxes.attach({ ...of, expirySeconds: 60 })
  await inboxes.detach(of)
  service.time.nowMs += 60_000
  expect((await inboxes.getSession(of)).result).toBe(INBOX_DONE)
  service.time.nowMs++
  expect((await inboxes.getSession(of)).result).toBe(NO_SESSION)
})
