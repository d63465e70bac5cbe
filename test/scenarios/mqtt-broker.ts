/** The broker's server on a simulated cluster. Clients reach it through `handle`. */
import { openBrokerState } from '@base-kv/state-client'
import type { ClientDeps } from '@base-kv/client/internal'
import { ClusterEmitter } from '@base-kv/cluster-emitter'
import { loadBrokerConfig } from '@base-kv/mqtt-broker'
import { IN_FLIGHT_DEFAULT } from '@base-kv/mqtt-engine'
import { MqttServer } from '../../packages/app/mqtt-broker/src/server/mqtt-server.ts'
import { allowEverything, ignoreEvents } from '../../packages/app/mqtt-broker/test/server-defaults.ts'
import type { NodeCluster, Settings } from '../../packages/testing/sim/src/scripted/node-cluster.ts'
import { connectTo } from './simulated-rpc.ts'

export const MQTT_STORES = ['kv.store', 'dist.worker', 'inbox.store', 'retain.store']

interface BrokerOptions {
  /** Those of the process that it runs in. Default: the script's. */
  readonly deps?: ClientDeps
  readonly settings?: Settings
}

export async function startBroker(
  cluster: NodeCluster,
  id: string,
  { deps = cluster.clientDeps, settings = {} }: BrokerOptions = {},
): Promise<MqttServer> {
  const endpoints = cluster.nodes.map(({ address }) => address)
  const config = loadBrokerConfig({ env: {}, overrides: { endpoints, 'mqtt.id': id, ...settings } })
  connectTo((address) => deps.openChannel(address, {}))
  const unset = { inFlightMax: IN_FLIGHT_DEFAULT, expirySeconds: 0, keepAliveMaxSeconds: 0, disconnectOnRefusal: false }
  const server = new MqttServer(
    { ...unset, ...config },
    {
      state: openBrokerState({ endpoints }, deps),
      emitter: new ClusterEmitter({ endpoints, tenant: config.tenant }),
      permissions: allowEverything(),
      events: ignoreEvents(),
    },
  )
  await server.start()
  return server
}
