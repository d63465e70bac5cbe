/** Bursts from ten publishers, in which each payload begins with its publisher and its number. */
import assert from 'node:assert/strict'
import { sleep } from '@base-kv/sim/stores'
import type { FailingBroker, TestClient } from './failing-brokers.ts'
import { publish } from './servers.ts'

const PUBLISHERS = 10
const IN_FLIGHT = 100

export interface Burst {
  readonly count: number
  readonly bytes: number
  readonly qos: number
  readonly topic?: string
}

/** Resolves when all messages are acknowledged. */
export async function sendBurst(broker: FailingBroker, { count, bytes, qos, topic = 'a/b' }: Burst): Promise<void> {
  const share = count / PUBLISHERS
  const send = async (_: unknown, publisher: number): Promise<void> => {
    const client = await broker.connect(`source ${publisher}`, { clean: true })
    for (let sent = 0; sent < share; client.received.length = 0) {
      const length = Math.min(IN_FLIGHT, share - sent)
      client.send(...Array.from({ length }, () => publish(`${publisher} ${sent++} `.padEnd(bytes), qos, { topic })))
      if (qos > 0) while (client.all(qos === 1 ? 'puback' : 'pubcomp').length < length) await sleep(2)
    }
  }
  await Promise.all(Array.from({ length: PUBLISHERS }, send))
}

/**
 * Waits until no more messages arrive, and checks that each publisher's came once and in order.
 * @returns their number
 */
export async function countInOrder({ received }: TestClient): Promise<number> {
  const last = new Map<string, number>()
  let count = 0
  for (await sleep(2_000); received.length > 0; await sleep(2_000)) {
    for (const { payload } of received.splice(0).filter(({ cmd }) => cmd === 'publish')) {
      const [publisher = '', number] = String(payload?.slice(0, 20)).split(' ')
      assert.ok(Number(number) > (last.get(publisher) ?? -1), `message ${number} of ${publisher} is out of order`)
      last.set(publisher, Number(number))
      count++
    }
  }
  return count
}
