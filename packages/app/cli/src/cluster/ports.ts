import { createServer, type Server } from 'node:net'
import { ADMIN_PORT_OFFSET, KvError } from '@base-kv/base'

export const LOOPBACK = '127.0.0.1'

/** host:port of gRPC and of the admin API. */
export interface NodePorts {
  readonly name: string
  readonly rpc: string
  readonly admin: string
}

/**
 * The ports of nodes 1 to `count`.
 * @throws KvError BadRequest
 */
export const portsOf = (basePort: number, count: number): NodePorts[] =>
  Array.from({ length: count }, (_, index) => portsOfNode(basePort, index + 1))

/**
 * Node i, from 1: gRPC on P+i, admin on P+390+i.
 * @throws KvError BadRequest
 */
export function portsOfNode(basePort: number, number: number): NodePorts {
  if (basePort < 1 || basePort + ADMIN_PORT_OFFSET + number > 65_535) {
    throw new KvError('BadRequest', `--base-port ${basePort} leaves no room for n${number}`, {
      hint: `node i uses ports P+i and P+${ADMIN_PORT_OFFSET}+i, which must not exceed 65535`,
    })
  }
  return {
    name: `n${number}`,
    rpc: `${LOOPBACK}:${basePort + number}`,
    admin: `${LOOPBACK}:${basePort + ADMIN_PORT_OFFSET + number}`,
  }
}

/** host:port of MQTT over TCP, and of health checks and metrics. */
export interface BrokerPorts {
  readonly name: string
  readonly mqtt: string
  readonly admin: string
}

export const DEFAULT_BASE_PORT = 7_700
const MQTT_PORT = 1_883
/** Above the ports of the 64 nodes that `--nodes` allows. */
const BROKER_PORT_OFFSET = 70

/**
 * Broker i, from 1: MQTT on 1882+i, or on P+70+i if the base port is not the default; admin 390 above that.
 * @throws KvError BadRequest
 */
export function portsOfBroker(
  { basePort, mqttPort }: { readonly basePort: number; readonly mqttPort?: number | undefined },
  number: number,
): BrokerPorts {
  const first = mqttPort ?? (basePort === DEFAULT_BASE_PORT ? MQTT_PORT : basePort + BROKER_PORT_OFFSET + 1)
  const port = first + number - 1
  if (port + ADMIN_PORT_OFFSET > 65_535) {
    throw new KvError('BadRequest', `b${number} would need port ${port + ADMIN_PORT_OFFSET}`, {
      hint: 'choose a lower --mqtt-port or --base-port',
    })
  }
  return { name: `b${number}`, mqtt: `${LOOPBACK}:${port}`, admin: `${LOOPBACK}:${port + ADMIN_PORT_OFFSET}` }
}

/** 4 for n4 and b4. */
export const numberOf = ({ name }: { readonly name: string }): number => Number(name.slice(1))

/** @throws KvError BadConfig that names the first taken port */
export async function requireFreePorts(processes: readonly (NodePorts | BrokerPorts)[]): Promise<void> {
  const claimed = new Set<number>()
  for (const one of processes) {
    const isNode = 'rpc' in one
    const uses = isNode ? { gRPC: one.rpc, 'the admin API': one.admin } : { MQTT: one.mqtt, 'health checks': one.admin }
    for (const [what, address] of Object.entries(uses)) {
      const port = portOf(address)
      if (!claimed.has(port) && !(await listenFailure(`${LOOPBACK}:${port}`))) {
        claimed.add(port)
        continue
      }
      throw new KvError('BadConfig', `port ${port}, which ${one.name} needs for ${what}, is in use`, {
        hint: isNode
          ? 'stop the process that uses it (another cluster?), or choose other ports with --base-port'
          : 'stop the process that uses it (another broker?), or choose other ports with --mqtt-port or --base-port',
      })
    }
  }
}

export interface PortReservation {
  readonly basePort: number
  release(): Promise<void>
}

/** Base ports from 12,000 to 30,900, below the range that the system uses for outgoing connections. */
const BASE_PORTS = Array.from({ length: 190 }, (_, index) => 12_000 + index * 100)

/**
 * Chooses a base port for `count` nodes and listens on it until it is released or this process ends. No node uses that port,
 * and while it is taken no other temporary cluster can choose the ports of a node that is starting or has been killed.
 * @throws KvError BadConfig
 */
export async function reserveBasePort(count: number): Promise<PortReservation> {
  const start = Math.floor(Math.random() * BASE_PORTS.length)
  for (const basePort of [...BASE_PORTS.slice(start), ...BASE_PORTS.slice(0, start)]) {
    const server = await listen(basePort).catch(() => undefined)
    if (!server) continue
    const release = (): Promise<void> => close(server)
    server.unref()
    try {
      await requireFreePorts(portsOf(basePort, count))
      return { basePort, release }
    } catch {
      await release()
    }
  }
  throw new KvError('BadConfig', 'no free ports found between 12000 and 31000', {
    hint: 'free some ports in that range',
  })
}

export const portOf = (address: string): number => Number(address.slice(address.lastIndexOf(':') + 1))

/** The system's error, or undefined if the address is free. */
export function listenFailure(address: string): Promise<unknown> {
  const host = address.slice(0, address.lastIndexOf(':')).replace(/^\[|]$/g, '')
  return listen(portOf(address), host).then(close, (thrown: unknown) => thrown)
}

function listen(port: number, host = LOOPBACK): Promise<Server> {
  return new Promise((resolve, reject) => {
    const server = createServer((socket) => socket.destroy())
    server.once('error', reject)
    server.listen({ port, host, exclusive: true }, () => resolve(server))
  })
}

const close = (server: Server): Promise<void> => new Promise((resolve) => void server.close(() => resolve()))
