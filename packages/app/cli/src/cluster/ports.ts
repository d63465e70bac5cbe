import { createServer } from 'node:net'
import { ADMIN_PORT_OFFSET, KvError } from '@base-kv/base'

export const LOOPBACK = '127.0.0.1'

export interface NodePorts {
  readonly name: string
  readonly rpc: string
  readonly admin: string
}

/** Of the nodes 1 to `count`. @throws KvError BadRequest */
export const portsOf = (basePort: number, count: number): NodePorts[] =>
  Array.from({ length: count }, (_, index) => portsOfNode(basePort, index + 1))

/** Node i, from 1: gRPC on P+i, admin on P+390+i. @throws KvError BadRequest */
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

/** 4 for n4. */
export const numberOf = ({ name }: { readonly name: string }): number => Number(name.slice(1))

/** @throws KvError BadConfig that names the first taken port */
export async function needFreePorts(nodes: readonly NodePorts[]): Promise<void> {
  for (const node of nodes) {
    for (const [what, address] of [
      ['gRPC', node.rpc],
      ['the admin API', node.admin],
    ] as const) {
      if (await isFree(portOf(address))) continue
      throw new KvError('BadConfig', `port ${portOf(address)}, which ${node.name} needs for ${what}, is in use`, {
        hint: 'stop the process that uses it (another cluster?), or choose other ports with --base-port',
      })
    }
  }
}

const portOf = (address: string): number => Number(address.slice(address.lastIndexOf(':') + 1))

function isFree(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer()
    server.once('error', () => resolve(false))
    server.listen({ port, host: LOOPBACK, exclusive: true }, () => server.close(() => resolve(true)))
  })
}
