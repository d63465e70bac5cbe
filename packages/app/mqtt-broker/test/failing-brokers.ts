/** Simulated brokers that can be killed and paused, on stores whose wall clock follows the simulation. */
import { sleep } from '@base-kv/sim/stores'
import type { Permissions, ServerOptions } from '../src/server/server-types.ts'
import { type Broker, startServices } from './servers.ts'

export { tenant } from '../../../mqtt/mqtt-engine/test/stores.ts'
export type { TestClient } from '../../../mqtt/mqtt-engine/test/test-client.ts'

export const HEARTBEAT_MS = 2_000

export type FailingBroker = Broker & ReturnType<typeof controlsOf>

/** The CONNECT fields of an MQTT 5 client with this Session Expiry Interval. */
export const lasting = (sessionExpiryInterval: number, more: object = {}) => ({
  protocolVersion: 5,
  properties: { sessionExpiryInterval },
  ...more,
})

export const unavailable = (): Promise<never> => Promise.reject(new Error('the range is unavailable'))

export const sleepUntil = (atMs: number): Promise<void> => sleep(Math.max(0, atMs - Date.now()))

export async function startCluster() {
  const services = await startServices()
  for (const { time } of [services.inbox, services.dist, services.retain]) {
    Object.defineProperty(time, 'nowMs', { get: () => Date.now() })
  }

  async function broker(options: Partial<ServerOptions> = {}, permissions?: Permissions): Promise<FailingBroker> {
    const one = await services.broker({ heartbeatMs: HEARTBEAT_MS, ...options }, permissions)
    return Object.assign(one, controlsOf(one))
  }

  /** Resolves when each of them would notice the death of another. */
  async function brokers(options: Partial<ServerOptions> = {}) {
    const all = [await broker(options), await broker(options), await broker(options)] as const
    await sleep(4 * HEARTBEAT_MS)
    return all
  }

  return { ...services, broker, brokers }
}

function controlsOf({ faults, mq }: Broker) {
  const emit = mq.emit
  return {
    /** Nothing that the broker does has an effect any more. */
    kill(): void {
      faults.around = faults.aroundRoutes = faults.aroundRetained = unavailable
      faults.isDeaf = true
      mq.emit = (_packet, done) => done?.()
    },
    /** Holds the broker's calls and live messages back. @returns a function that lets them go on */
    pause(): () => void {
      const before = { ...faults }
      const held: (() => void)[] = []
      faults.around =
        faults.aroundRoutes =
        faults.aroundRetained =
          (_call, run) => new Promise((resolve) => void held.push(() => resolve(run())))
      faults.aroundLive = (_message, run) => void held.push(run)
      mq.emit = (packet, done) => void held.push(() => emit(packet, done))
      return () => {
        Object.assign(faults, before)
        mq.emit = emit
        for (const run of held) run()
      }
    },
  }
}

/** Resumes a session with a connection that drops while the session is being attached, so that it gets no CONNACK. */
export async function abandonConnect(broker: Broker, clientId: string): Promise<void> {
  const [{ faults }, client] = [broker, broker.open()]
  const { around } = faults
  faults.around = async (call, run) => {
    if (call.write) client.socket.destroy()
    await sleep(5)
    return run()
  }
  client.send({ cmd: 'connect', clientId, clean: false })
  await sleep(4_000)
  faults.around = around
}
