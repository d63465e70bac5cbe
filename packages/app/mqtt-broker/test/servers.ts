/** The broker's MQTT server on simulated stores and sockets. */
import { AssertionError } from '@base-kv/base'
import { IN_FLIGHT_DEFAULT, Reason, reasonError } from '@base-kv/mqtt-engine'
import { currentSimulation } from '@base-kv/sim/stores'
import { startMqttStores, tenant } from '../../../mqtt/mqtt-engine/test/stores.ts'
import { type BrokerOptions, defaultHooks, type StartServices } from '../../../mqtt/mqtt-engine/test/suites/host.ts'
import { clientsOf } from '../../../mqtt/mqtt-engine/test/test-client.ts'
import { MqttServer, type ServerDeps } from '../src/server/mqtt-server.ts'
import type { Permissions, ServerEvents, ServerOptions } from '../src/server/server-types.ts'
import { allowEverything, ignoreEvents } from './server-defaults.ts'

export { publish, subscribe } from '../../../mqtt/mqtt-engine/test/test-client.ts'

export type Broker = Awaited<ReturnType<Awaited<ReturnType<typeof startServices>>['broker']>>

const defaults = {
  tenant,
  queueMax: 0,
  dropOldest: false,
  expirySeconds: 0,
  heartbeatMs: 2_000,
  drainTimeoutMs: 10_000,
  sharedSubscriptions: true,
  inFlightMax: IN_FLIGHT_DEFAULT,
  keepAliveMaxSeconds: 0,
  disconnectOnRefusal: false,
}

export async function startServices() {
  const stores = await startMqttStores()
  let count = 0

  /** Everything is permitted until the test changes `permissions`, unless it gives its own. */
  async function broker(options: Partial<ServerOptions> = {}, given?: Permissions) {
    const { state, mq, faults, calls } = stores.access()
    const [errors, discarded]: [string[], number[]] = [[], []]
    const permissions = given ?? allowEverything()
    const report = (error: Error): void => {
      errors.push(error.message)
      // A broker would only close the connection, which most tests tolerate.
      if (error instanceof AssertionError)
        queueMicrotask(() => {
          throw error
        })
    }
    const events: ServerEvents = {
      ...ignoreEvents(),
      connectionFailed: (_client, error) => report(error),
      callFailed: report,
      discarded: (_client, reason) => void discarded.push(reason),
    }
    const all = { ...defaults, id: `b${++count}`, ...options }
    const server = new MqttServer(all, { state, emitter: mq as ServerDeps['emitter'], permissions, events })
    await server.start()
    // A broker that cannot shut down fails the test.
    currentSimulation().defer(() => server.close())
    const clients = clientsOf((stream) => server.handle(stream))
    return { id: all.id, server, state, mq, permissions, events, faults, calls, errors, discarded, ...clients }
  }

  return { ...stores, broker, twoBrokers: async () => [await broker(), await broker()] as const }
}

/** For the shared suites. */
export const startHost: StartServices = async () => {
  const stores = await startServices()
  async function broker(options: BrokerOptions = {}) {
    const hooks = defaultHooks()
    const one = await stores.broker({
      heartbeatMs: 60_000,
      drainTimeoutMs: 60_000,
      disconnectOnRefusal: true,
      // The suites test the engine's own, larger windows.
      inFlightMax: 65_535,
      ...options,
    })
    const { server, permissions, events } = one
    permissions.authenticate = async ({ user }) => {
      if (!hooks.mayConnect(user)) throw reasonError(Reason.notAuthorized, 'not authorized')
    }
    permissions.maySubscribe = (_client, filter) => hooks.maySubscribe(filter)
    permissions.mayReceive = (_client, topic) => hooks.mayReceive(topic)
    events.connackSent = (_client, returnCode) => hooks.connackSent(returnCode)
    return { ...one, hooks, clientCount: () => server.clients, close: () => server.close() }
  }
  return { ...stores, broker, twoBrokers: () => Promise.all([broker(), broker()]) }
}
