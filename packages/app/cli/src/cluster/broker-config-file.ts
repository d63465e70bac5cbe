import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { environmentNames } from '@base-kv/daemon'
import { parseDocument } from 'yaml'
import { configPath, nodeFolder } from './cluster-folder.ts'
import { CONFIG_HEAD } from './node-config-file.ts'
import type { BrokerPorts } from './ports.ts'

const OWN_KEYS = ['endpoints', 'mqtt.id', 'mqtt.tcp.bind', 'mqtt.admin.bind'] as const

/** The environment overrides a broker's file, so these variables would give all brokers one ID or port. */
export function environmentForBrokers(env: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  const names = new Set(OWN_KEYS.flatMap((key) => [...environmentNames(key)]))
  return Object.fromEntries(Object.entries(env).filter(([name]) => !names.has(name)))
}

/** Writes `broker.yaml`, which `base-kv mqtt start` reads. Keys that a user has added stay. */
export function writeBrokerConfig(folder: string, broker: BrokerPorts, endpoints: readonly string[]): void {
  mkdirSync(nodeFolder(folder, broker.name), { recursive: true })
  const path = configPath(folder, broker.name)
  const document = parseDocument(existsSync(path) ? readFileSync(path, 'utf8') : CONFIG_HEAD)
  // The broker refuses such a file, and says where it is wrong.
  if (document.errors.length > 0) return
  const own: Readonly<Record<(typeof OWN_KEYS)[number], unknown>> = {
    endpoints: document.createNode(endpoints, { flow: true }),
    'mqtt.id': broker.name,
    'mqtt.tcp.bind': broker.mqtt,
    'mqtt.admin.bind': broker.admin,
  }
  for (const key of OWN_KEYS) document.setIn(key.split('.'), own[key])
  writeFileSync(path, document.toString({ lineWidth: 0 }))
}
