/** Starts MQTT brokers on a cluster or on Redis. */
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { freePorts } from '@base-kv/test-kit'
import type { Child, Children } from '../children.ts'
import { anyDebugPort } from '../kept-memory.ts'
import { cpuSeconds } from '../process-stat.ts'
import { until } from '../until.ts'
import { type BrokerPorts, connect } from './mqtt-load.ts'
import type { Brokers } from './mqtt-scale.ts'

const BROKER = fileURLToPath(new URL('./broker-process.ts', import.meta.url))

/**
 * Does not wait until it listens.
 * @param clone null for aedes on Redis
 */
export function startBroker(
  children: Children,
  clone: string | null,
  endpoints: readonly string[],
  { port, adminPort }: { readonly port: number; readonly adminPort: number },
  environment: NodeJS.ProcessEnv = anyDebugPort,
): Child {
  const args =
    clone === null
      ? ['--no-warnings', BROKER, `${port}`, ...endpoints]
      : [join(clone, 'bin/base-kv.mjs'), 'mqtt', 'start', '--endpoints', endpoints.join()]
  return children.start(`broker-${port}`, process.execPath, args, children.folder, {
    ...environment,
    BASE_KV_MQTT_TCP_BIND: `127.0.0.1:${port}`,
    BASE_KV_MQTT_ADMIN_BIND: `127.0.0.1:${adminPort}`,
  })
}

/** Starts two, and waits until they serve. */
export async function startBrokers(
  children: Children,
  clone: string | null,
  endpoints: readonly string[],
  servers: readonly Child[],
): Promise<Brokers & { readonly brokers: readonly Child[] }> {
  const [one, other, ...admins] = (await freePorts(4)) as [number, number, number, number]
  const ports: BrokerPorts = [one, other]
  const brokers = ports.map((port, at) =>
    startBroker(children, clone, endpoints, { port, adminPort: admins[at] as number }),
  )
  const all = [...servers, ...brokers]
  await until(`the start of the brokers on ${clone ? 'base-kv' : 'Redis'}`, 60_000, async () => {
    for (const child of all) child.check()
    for (const port of ports) await (await connect(port, `probe-${port}`)).endAsync()
    return true
  })
  return { ports, brokers, cpu: () => all.reduce((sum, { pid }) => sum + cpuSeconds(pid), 0) }
}
