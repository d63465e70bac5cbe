/** The three MQTT services on simulated stores, with a way to delay or fail each broker's calls and live messages. */
import { type BrokerState, Inboxes, Retained, Routes, type StateCaller } from '@base-kv/state-client'
import type { v1 } from '@base-kv/protocol'
import { defaultTopicLimits as topics } from '@base-kv/topics'
import mqemitter from 'mqemitter'
import { DistCoprocessor, distDefaults } from '../../dist-worker/src/index.ts'
import { startInboxes } from '../../inbox-store/test/inbox-cluster.ts'
import { RetainCoprocessor } from '../../retain-store/src/index.ts'
import { startService } from '../../service-common/test/service-cluster.ts'
import type { Packet } from '../src/index.ts'

type Call = Parameters<StateCaller['call']>[0]

export type SessionReader = (client: string) => Promise<v1.Session.$Properties | null | undefined>

export const tenant = 't'

/** One store for each MQTT service. */
export async function startMqttStores() {
  const [{ service: inbox, inboxes }, dist, retain] = await Promise.all([
    startInboxes(),
    startService('dist.worker', (deps) => new DistCoprocessor({ topics, ...distDefaults }, deps)),
    startService('retain.store', (deps) => new RetainCoprocessor({ topics }, deps)),
  ])
  const bus = mqemitter()

  /** One broker's access to the cluster. */
  function access() {
    const faults = {
      /** Surrounds each call to inbox.store. */
      around: (_call: Call, run: () => Promise<Uint8Array>) => run(),
      /** Surrounds each call to dist.worker. */
      aroundRoutes: (_call: Call, run: () => Promise<Uint8Array>) => run(),
      /** Surrounds each call to retain.store. */
      aroundRetained: (_call: Call, run: () => Promise<Uint8Array>) => run(),
      /** Surrounds the arrival of each live message. */
      aroundLive: (_message: Packet, run: () => void) => run(),
      /** The broker receives no live messages. */
      isDeaf: false,
      reportGap: () => {},
    }
    const calls: Call[] = []
    const call = (one: Call) => {
      calls.push(one)
      return faults.around(one, () => inbox.caller.call(one))
    }
    const routes = new Routes({ ...dist.caller, call: (one) => faults.aroundRoutes(one, () => dist.caller.call(one)) })
    const retained = new Retained({
      ...retain.caller,
      call: (one) => faults.aroundRetained(one, () => retain.caller.call(one)),
    })
    const state: BrokerState = { inboxes: new Inboxes({ ...inbox.caller, call }), routes, retained, close() {} }
    const local = mqemitter()
    bus.on('#', (message, done) => {
      if (!faults.isDeaf) faults.aroundLive(message, () => local.emit(message))
      done()
    })
    const mq = {
      emit: bus.emit.bind(bus),
      on: local.on.bind(local),
      removeListener: local.removeListener.bind(local),
      close: local.close.bind(local),
      onGap: (run: () => void) => (faults.reportGap = run),
    }
    return { state, mq, faults, calls }
  }

  const session: SessionReader = async (client) => (await inboxes.getSession({ tenant, client })).session

  return {
    access,
    inbox,
    dist,
    retain,
    session,
  }
}
