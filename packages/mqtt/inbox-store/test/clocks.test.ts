/** Session expiry when the leader's or the broker's clock is an hour off. */
import { expect } from '@jest/globals'
import { v1 } from '@base-kv/protocol'
import { test } from '@base-kv/sim/stores'
import { startInboxes } from './inbox-cluster.ts'

const { INBOX_DONE, NO_SESSION } = v1.InboxResult
const HOUR_MS = 3_600_000
const tenant = 't'

const offs = [-HOUR_MS, HOUR_MS]
const whens = [['leaves'], ['returns'], ['leaves', 'returns']]

test.each(
  ['the leader', 'its broker'].flatMap((whose) =>
    whens.flatMap((when) => offs.map((offMs) => ({ whose, when, offMs }))),
  ),
)(
  'a session survives a short absence but not a long one if $whose is $offMs ms off when the client $when',
  async ({ whose, when, offMs }) => {
    const { service, inboxes } = await startInboxes()
    const of = { tenant, client: `${whose} ${when.join()} ${offMs}` }
    let trueMs = service.time.nowMs
    /** @returns the time on the broker's clock */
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
    const now = setClocks('returns')
    const messages = [{ topic: 'x', qos: 1, packet: Buffer.from('p') }]
    const targets = [{ client: of.client, messages: [0] }]
    expect((await inboxes.insert({ tenant, ...now, messages, targets })).results).toEqual([INBOX_DONE])
    expect((await inboxes.getSession({ ...of, ...now })).result).toBe(INBOX_DONE)
    expect((await inboxes.fetch({ ...of, ...now })).messages).toHaveLength(1)
    expect(await leave()).toBe(incarnation)

    trueMs += HOUR_MS + 60_001
    const later = setClocks('returns')
    expect((await inboxes.getSession({ ...of, ...later })).result).toBe(NO_SESSION)
    expect((await inboxes.attach({ ...of, ...later })).session!.version!.incarnation).not.toBe(incarnation)
  },
)

test("a session expires even if the broker's clock has stopped", async () => {
  const { service, inboxes } = await startInboxes()
  const of = { tenant, client: 'still' }
  await inboxes.attach({ ...of, expirySeconds: 60 })
  await inboxes.detach(of)
  service.time.nowMs += HOUR_MS + 60_001
  expect((await inboxes.getSession({ ...of, nowMs: 1 })).result).toBe(NO_SESSION)
})

test('a session expires on time if the clocks agree', async () => {
  const { service, inboxes } = await startInboxes()
  const of = { tenant, client: 'on time' }
  await inboxes.attach({ ...of, expirySeconds: 60 })
  await inboxes.detach(of)
  service.time.nowMs += 60_000
  expect((await inboxes.getSession(of)).result).toBe(INBOX_DONE)
  service.time.nowMs++
  expect((await inboxes.getSession(of)).result).toBe(NO_SESSION)
})
