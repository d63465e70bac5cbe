/**
 * Loopback ports for processes that are about to start, below the range that the system uses for outgoing connections.
 *
 * A port that is merely free can be taken before its process listens, or while that process is down. So ports come in blocks,
 * and a caller reserves block P, a multiple of 100, by listening on P itself. The block is P+1…P+90 and P+391…P+399.
 * The CLI's temporary clusters reserve their base port in the same way.
 */
import { createServer, type Server } from 'node:net'
import { ADMIN_PORT_OFFSET } from '@base-kv/base'

const FIRST = 12_000
const BLOCK_SPACING = 100
const BLOCKS = 190
const PORTS_MAX = 90
const NODES_MAX = 9
/** Older reservations are released, so that a long run cannot use up the blocks. */
const RESERVATIONS_MAX = 32

const reservations: Server[] = []

/** @returns a reserved base port P with P+1…P+n and P+391…P+390+n free for a cluster of n nodes. P itself is not free. */
export async function freeBasePort(nodes: number): Promise<number> {
  if (nodes > NODES_MAX) throw new RangeError(`a block has ports for ${NODES_MAX} nodes, not ${nodes}`)
  return reserveBlock((base) => [...portsAfter(base, nodes), ...portsAfter(base + ADMIN_PORT_OFFSET, nodes)])
}

/** @returns consecutive ports of a reserved block */
export async function freePorts(count: number): Promise<number[]> {
  if (count > PORTS_MAX) throw new RangeError(`a block has ${PORTS_MAX} consecutive ports, not ${count}`)
  return portsAfter(await reserveBlock((base) => portsAfter(base, count)), count)
}

/** Releases this module's reservations. jest calls it after each test file; they also end with the process. */
export async function releasePorts(): Promise<void> {
  await Promise.all(reservations.splice(0).map(close))
}

const portsAfter = (base: number, count: number): number[] => Array.from({ length: count }, (_, i) => base + i + 1)

async function reserveBlock(portsOf: (base: number) => readonly number[]): Promise<number> {
  const start = Math.floor(Math.random() * BLOCKS)
  for (let step = 0; step < BLOCKS; step++) {
    const base = FIRST + ((start + step) % BLOCKS) * BLOCK_SPACING
    const reservation = await listen(base)
    if (!reservation) continue
    if ((await Promise.all(portsOf(base).map(isFree))).every(Boolean)) {
      reservations.push(reservation.unref())
      await Promise.all(reservations.splice(0, reservations.length - RESERVATIONS_MAX).map(close))
      return base
    }
    await close(reservation)
  }
  throw new Error('no free ports')
}

async function isFree(port: number): Promise<boolean> {
  const server = await listen(port)
  if (server) await close(server)
  return server !== undefined
}

function listen(port: number): Promise<Server | undefined> {
  return new Promise((resolve) => {
    const server = createServer((socket) => socket.destroy())
    server.once('error', () => resolve(undefined))
    server.listen({ port, host: '127.0.0.1', exclusive: true }, () => resolve(server))
  })
}

const close = (server: Server): Promise<void> => new Promise((resolve) => void server.close(() => resolve()))
