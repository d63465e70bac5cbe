import { environmentNames } from '@base-kv/config'
import { updateConfig } from './node-config-file.ts'
import type { BrokerPorts } from './ports.ts'

const OWN_KEYS = ['endpoints', 'mqtt.id', 'mqtt.tcp.bind', 'mqtt.admin.bind'] as const

/** The environment overrides a broker's file, so these variables would give all brokers one ID or port. */
export function environmentForBrokers(env: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  const names = new Set(OWN_KEYS.flatMap((key) => [...environmentNames(key)]))
  return Object.fromEntries(Object.entries(env).filter(([name]) => !names.has(name)))
}

/** Writes `broker.yaml`, which `base-kv mqtt start` reads. Keys that a user has added stay. */
export const writeBrokerConfig = (folder: string, broker: BrokerPorts, endpoints: readonly string[]): void =>
  updateConfig<(typeof OWN_KEYS)[number]>(folder, broker.name, (document) => ({
    endpoints: document.createNode(endpoints, { flow: true }),
    'mqtt.id': broker.name,
    'mqtt.tcp.bind': broker.mqtt,
    'mqtt.admin.bind': broker.admin,
  }))
