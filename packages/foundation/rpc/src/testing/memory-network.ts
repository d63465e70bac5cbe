/**
 * Channels without sockets, for tests, with the same service tables and failure guarantees as real ones. As with TCP,
 * data written during a partition is delivered in order after `heal`, and lost only if one end drops the connection. A
 * close reaches the other end unless that direction is partitioned.
 */
import { memoryExchange, type MemoryExchange } from './memory-exchange.ts'
import { PartitionableWay } from './memory-way.ts'

export interface MemoryNetwork extends MemoryExchange {
  /** Blocks traffic from `from` to `to`. The other direction is unaffected. */
  cut(from: string, to: string): void
  heal(from: string, to: string): void
}

export function memoryNetwork(): MemoryNetwork {
  const ways = new Map<string, PartitionableWay>()
  const way = (from: string, to: string): PartitionableWay => {
    const name = `${from}\n${to}`
    let found = ways.get(name)
    if (found === undefined) ways.set(name, (found = new PartitionableWay()))
    return found
  }
  return {
    ...memoryExchange(way),
    cut: (from, to) => way(from, to).cut(),
    heal: (from, to) => way(from, to).heal(),
  }
}
