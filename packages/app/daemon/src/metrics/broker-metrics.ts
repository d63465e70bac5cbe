/** The MQTT brokers that this node lists, as metrics. */
import type { MetricFamily } from '@base-kv/http'
import type { KnownBroker } from '@base-kv/pubsub'
import { reading } from './builders.ts'

const STATES = ['up', 'down', 'stopped'] as const

export function brokerMetrics(brokers: readonly KnownBroker[]): MetricFamily[] {
  const ofEach = (read: (broker: KnownBroker) => number) =>
    brokers.map((broker) => reading({ tenant: broker.tenant, broker: broker.id }, read(broker)))
  return [
    {
      name: 'base_kv_mqtt_brokers',
      about: 'MQTT brokers of the cluster by state',
      readings: STATES.map((state) => reading({ state }, brokers.filter((one) => one.state === state).length)),
    },
    {
      name: 'base_kv_mqtt_broker_down',
      about: '1 while no node receives heartbeats from this broker, unless it was stopped gracefully',
      readings: ofEach(({ state }) => Number(state === 'down')),
    },
    {
      name: 'base_kv_mqtt_broker_clients',
      about: 'Clients connected to this broker; 0 unless it is up',
      readings: ofEach(({ state, clients }) => (state === 'up' ? clients : 0)),
    },
  ]
}
