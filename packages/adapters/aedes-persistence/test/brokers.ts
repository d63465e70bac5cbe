/** Real aedes brokers on simulated stores and sockets. */
import { currentSimulation } from '@base-kv/sim/stores'
import type { AedesOptions } from 'aedes'
import { Aedes } from './aedes.ts'
import { startMqttStores, tenant } from '../../../mqtt/mqtt-engine/test/stores.ts'
import { type BrokerOptions, defaultHooks, type StartServices } from '../../../mqtt/mqtt-engine/test/suites/host.ts'
import { clientsOf } from '../../../mqtt/mqtt-engine/test/test-client.ts'
import { AedesPersistence, type PersistenceOptions, shareSubscriptions } from '../src/index.ts'

export { publish, subscribe } from '../../../mqtt/mqtt-engine/test/test-client.ts'

export type Broker = Awaited<ReturnType<Awaited<ReturnType<typeof startServices>>['broker']>>

export async function startServices() {
  const stores = await startMqttStores()

  async function broker(options: Partial<PersistenceOptions> = {}, aedesOptions: AedesOptions = {}) {
    const { state, mq, faults, calls } = stores.access()
    const persistence = new AedesPersistence({ endpoints: ['127.0.0.1:1'], tenant, ...options })
    Object.assign(persistence.state, { inboxes: state.inboxes, routes: state.routes, retained: state.retained })
    const aedes = await Aedes.createBroker({ persistence, mq, ...aedesOptions })
    shareSubscriptions(aedes, persistence)
    const errors: string[] = []
    aedes.addListener('error', (error: Error) => errors.push(error.message))
    aedes.on('clientError', (_client, error) => errors.push(error.message))
    const close = () => new Promise<void>((resolve) => aedes.close(resolve))
    // A broker that cannot shut down fails the test.
    currentSimulation().defer(() => close().then(() => persistence.destroy()))
    return { aedes, persistence, mq, faults, calls, errors, close, ...clientsOf(aedes.handle) }
  }

  return { ...stores, broker, twoBrokers: () => Promise.all([broker(), broker()]) }
}

/** For the shared suites. */
export const startHost: StartServices = async () => {
  const stores = await startServices()
  async function broker({ expirySeconds, heartbeatMs, drainTimeoutMs, ...queue }: BrokerOptions = {}) {
    const hooks = defaultHooks()
    const one = await stores.broker(
      // The suites test the engine's own, larger windows.
      { inFlightMax: 65_535, ...queue, ...(expirySeconds && { sessionExpirySeconds: expirySeconds }) },
      {
        ...(heartbeatMs && { heartbeatInterval: heartbeatMs }),
        ...(drainTimeoutMs && { drainTimeout: drainTimeoutMs }),
        authenticate: (_client, user, _password, done) => done(null, hooks.mayConnect(user)),
        authorizeSubscribe: (_client, asked, done) => done(null, hooks.maySubscribe(asked.topic) ? asked : null),
        authorizeForward: (_client, packet) => (hooks.mayReceive(packet.topic) ? packet : null),
      },
    )
    const { aedes, persistence } = one
    aedes.on('connackSent', ({ returnCode = 0 }) => hooks.connackSent(returnCode))
    return { ...one, id: aedes.id, state: persistence.state, hooks, clientCount: () => aedes.connectedClients }
  }
  return { ...stores, broker, twoBrokers: () => Promise.all([broker(), broker()]) }
}
