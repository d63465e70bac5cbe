/** What feature level 5 added, for the compatibility tests: a session with a backlog, and a cursor in it. */
import assert from 'node:assert/strict'
import { openBrokerState } from '@base-kv/state-client'
import { v1 } from '@base-kv/protocol'

const tenant = 'backlogs'
const QUEUE_MAX = 5
const MESSAGES = 30
/** The cursor marks this many messages as sent. The first of them is also acknowledged. */
const SENT = 8
/** The sent messages would have expired by the time that a fixture is opened, but for the cursor. */
const EXPIRY_MS = 1_800_000

const textOf = (name: string, sequence: number): string => `${name} ${sequence}`

/**
 * @param open the library of the release that writes
 * @returns whether the queue has accepted all messages
 */
export async function writeBacklog(
  endpoints: readonly string[],
  name: string,
  open = openBrokerState,
): Promise<boolean> {
  const state = open({ endpoints })
  const session = { tenant, client: name }
  const messages = Array.from({ length: MESSAGES }, (_, at) => ({
    qos: 1 + (at % 2),
    packet: Buffer.from(textOf(name, at)),
    expiresMs: at < SENT ? Date.now() + EXPIRY_MS : 0,
  }))
  try {
    await state.inboxes.attach({ ...session, queueMax: QUEUE_MAX, allowsBacklog: true })
    const targets = [{ client: name, messages: [...messages.keys()] }]
    const { results } = await state.inboxes.insert({ tenant, messages, targets })
    await state.inboxes.deliver({ ...session, limit: SENT, knownEnd: MESSAGES })
    await state.inboxes.deliver({ ...session, remove: [0] })
    return results?.[0] === v1.InboxResult.INBOX_DONE
  } finally {
    state.close()
  }
}

/** @throws AssertionError unless the queue holds what `writeBacklog` left, and accepts one more message, which this adds */
export async function assertBacklog(endpoints: readonly string[], name: string): Promise<void> {
  const state = openBrokerState({ endpoints })
  try {
    const messages = [{ qos: 1, packet: Buffer.from(textOf(name, MESSAGES)) }]
    const { results } = await state.inboxes.insert({ tenant, messages, targets: [{ client: name, messages: [0] }] })
    assert.deepEqual(results, [v1.InboxResult.INBOX_DONE])
    const queued = await state.inboxes.fetch({ tenant, client: name })
    assert.deepEqual(
      queued.messages.map(({ packet, messageId }) => [Buffer.from(packet!).toString(), messageId ?? null]),
      // Only a sent message has a packet identifier.
      Array.from({ length: MESSAGES }, (_, at) => at + 1).map((at) => [textOf(name, at), at < SENT ? at + 1 : null]),
    )
  } finally {
    state.close()
  }
}
