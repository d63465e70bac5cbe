/**
 * Brokers of release 0.1.0 drop a message whose number is below one they have seen, so messages are emitted in
 * numbering order. A message that waits for an unavailable range then delays those of all other clients. Without such a
 * broker the wait is bounded, because each client's own order does not depend on it.
 */
import { withResolvers } from '@base-kv/base'
import type { Packet } from '../packets/packet.ts'
import { type MonitoredBroker, SILENT_HEARTBEATS } from '../sessions/failure-detector.ts'
import { within } from '../within.ts'

const WAIT_MAX_MS = 100
/** Heartbeat intervals until every broker has been discovered. */
const DISCOVERY_HEARTBEATS = 1.25

export class EmitOrder {
  readonly #heartbeatMs: number
  #strictUntilMs: number
  /** Resolves when all numbered messages have been emitted or overtaken. */
  #emitted: Promise<void> = Promise.resolve()

  constructor({ mq, heartbeatMs }: MonitoredBroker) {
    this.#heartbeatMs = heartbeatMs
    this.#strictUntilMs = performance.now() + DISCOVERY_HEARTBEATS * this.#heartbeatMs
    const onHeartbeat = (message: unknown, done: () => void): void => {
      const { brokerId, topic } = message as Packet
      // Later releases send heartbeats under the name of their topic.
      if (brokerId !== topic) this.#strictUntilMs = performance.now() + SILENT_HEARTBEATS * this.#heartbeatMs
      done()
    }
    mq.on('$SYS/+/heartbeat', onHeartbeat, () => {})
  }

  /**
   * Call it when messages are numbered.
   * @returns resolves once they may be emitted, which must follow at once
   */
  async after(stored: Promise<void>): Promise<void> {
    const earlier = this.#emitted
    const { promise, resolve } = withResolvers()
    this.#emitted = promise
    if (performance.now() >= this.#strictUntilMs) await within(WAIT_MAX_MS, stored)
    else await stored
    await earlier
    resolve()
    await stored
  }
}
