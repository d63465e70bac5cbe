/** Opens clients for the three MQTT services of a cluster. */
import { type ClientDeps, type ClientOptions, type SnapshotClient, openClient } from '@base-kv/client/internal'
import { Inboxes } from './inboxes.ts'
import { Retained } from './retained.ts'
import { Routes } from './routes.ts'
import type { StateCaller } from './state-caller.ts'

export interface BrokerState {
  /** Subscription routes (dist.worker). */
  readonly routes: Routes
  /** Sessions, queues and wills (inbox.store). */
  readonly inboxes: Inboxes
  /** Retained messages (retain.store). */
  readonly retained: Retained
  close(): void
}

/**
 * Creates a client, which connects on first use.
 * @throws KvError BadConfig if an option is invalid
 */
export function openBrokerState(options: Omit<ClientOptions, 'storeName'>, deps?: ClientDeps): BrokerState {
  const wallMs = deps ? () => deps.clock.wallMs() : Date.now
  const clients: SnapshotClient[] = []
  const callerOf = (storeName: string): StateCaller => {
    const client = deps ? openClient({ ...options, storeName }, deps) : openClient({ ...options, storeName })
    clients.push(client)
    return { call: (call) => client.call(call), boundaryOf: (key) => client.boundaryOf(key), wallMs }
  }
  return {
    routes: new Routes(callerOf('dist.worker')),
    inboxes: new Inboxes(callerOf('inbox.store')),
    retained: new Retained(callerOf('retain.store')),
    close() {
      for (const client of clients) client.close()
    },
  }
}
