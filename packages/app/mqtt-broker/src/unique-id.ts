/**
 * Detects a running broker with the same ID. Two such brokers would publish the wills of each other's connected clients and
 * remove each other's group members. A broker that is paused or cut off goes undetected.
 */
import { randomUUID } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'
import { KvError } from '@base-kv/base'
import type { ClusterEmitter } from '@base-kv/cluster-emitter'

const ANSWER_MS = 300

/**
 * Answers later claims for as long as the emitter is open.
 * @throws KvError BadConfig
 */
export async function claimId(id: string, emitter: ClusterEmitter): Promise<void> {
  const topic = `$SYS/${id}/id`
  const payload = randomUUID()
  let isTaken = false
  await new Promise((resolve) => {
    emitter.on(
      `${topic}/+`,
      (message, done) => {
        if (message.payload !== payload) {
          isTaken = true
          if (message.topic === `${topic}/claim`) emitter.emit({ topic: `${topic}/taken`, payload, qos: 0 })
        }
        done()
      },
      resolve,
    )
  })
  await new Promise((resolve) => void emitter.emit({ topic: `${topic}/claim`, payload, qos: 0 }, resolve))
  await sleep(ANSWER_MS)
  if (!isTaken) return
  throw new KvError('BadConfig', `mqtt.id is "${id}", which another running broker uses`, {
    hint: 'give each broker its own mqtt.id',
  })
}
