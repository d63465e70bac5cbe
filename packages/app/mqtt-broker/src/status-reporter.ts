/** Sends the heartbeats from which the nodes list this broker, and notice when it fails. */
import { setTimeout as sleep } from 'node:timers/promises'
import { VERSION } from '@base-kv/config'
import type { ClusterEmitter } from '@base-kv/cluster-emitter'
import type { BrokerConfig } from './config.ts'

/** live.proto specifies it. */
const HEARTBEAT_MS = 2_000
/** A node that does not answer in this time learns of the shutdown from the others. */
const LAST_HEARTBEAT_WITHIN_MS = 1_000

export interface StatusReporterDeps {
  readonly emitter: Pick<ClusterEmitter, 'sendHeartbeat'>
  /** The number of connected clients. */
  clients(): number
}

/**
 * Call it once the broker serves.
 * @returns a function that reports a graceful shutdown. Call it when that begins, and await it before closing the emitter.
 */
export function reportStatus(
  config: Pick<BrokerConfig, 'id' | 'listeners'>,
  { emitter, clients }: StatusReporterDeps,
): () => Promise<void> {
  const listeners = config.listeners.map(({ protocol, bind }) => `${protocol}://${bind}`)
  const run = { id: config.id, startedMs: Date.now(), version: VERSION, listeners }
  let sequence = 0
  const send = (stopped: boolean): Promise<void> =>
    emitter.sendHeartbeat({ ...run, sequence: ++sequence, clients: clients(), stopped })
  void send(false)
  const timer = setInterval(() => void send(false), HEARTBEAT_MS).unref()
  return () => {
    clearInterval(timer)
    return Promise.race([send(true), sleep(LAST_HEARTBEAT_WITHIN_MS, undefined, { ref: false })])
  }
}
