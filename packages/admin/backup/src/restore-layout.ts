/**
 * How a backup is divided among the nodes of a new cluster. The nodes restore separately and cannot talk, so each derives
 * the same layout from the backup and the operator's arguments.
 *
 * That includes the store IDs. A node that is restored a second time is therefore a copy of its first data directory, and
 * the peers that have met the first one refuse it: it may have forgotten its votes.
 */
import { createHash } from 'node:crypto'
import { type StoreId, storeId } from '@base-kv/base'
import { revisionFloorAt } from '@base-kv/range'
import type { BackupHeader } from './backup-medium.ts'

const VOTERS = 3

/** A node without a machine or a zone shares it with no other node. */
export interface NodePlace {
  readonly machine?: string | undefined
  readonly zone?: string | undefined
}

interface NodeLoad extends NodePlace {
  readonly node: string
  bytes: number
}

export interface RestoreTarget {
  /** The names of the nodes, in any order. */
  readonly nodes: readonly string[]
  /** By node name. */
  readonly places?: ReadonlyMap<string, NodePlace> | undefined
  readonly services: readonly string[]
  /** A time after the old cluster has stopped. It also tells one restore from another. */
  readonly atMs: number
}

export class RestoreLayout {
  /** Above every revision and request position that the old cluster has issued. */
  readonly floor: number
  /** For the empty ranges that take the place of missing keys. */
  readonly #gapHolders: readonly string[]
  readonly #atMs: number
  readonly #seed: string
  /** By the index of the range in the header. */
  readonly #holders: (readonly string[])[] = []

  constructor(header: BackupHeader, { nodes, places, services, atMs }: RestoreTarget) {
    const loads = nodes.toSorted().map((node): NodeLoad => ({ node, ...places?.get(node), bytes: 0 }))
    this.#atMs = Math.max(atMs, Date.parse(header.takenAt))
    // Nodes that were given different arguments get different epochs, and so do not form one cluster.
    this.#seed = JSON.stringify([
      header.takenAt,
      header.ranges.map(({ id }) => id),
      loads.map(({ node, machine, zone }) => (machine || zone ? [node, machine, zone] : node)),
      services.toSorted(),
      atMs,
    ])
    this.floor = revisionFloorAt(this.#atMs)
    this.#gapHolders = chooseVoters(loads).map(({ node }) => node)
    // The largest range first.
    for (const [index, { bytes }] of [...header.ranges.entries()].sort(([, a], [, b]) => b.bytes - a.bytes)) {
      const voters = chooseVoters(loads)
      // A range whose size is not known counts too.
      for (const load of voters) load.bytes += bytes + 1
      this.#holders[index] = voters.map(({ node }) => node)
    }
  }

  /** A new epoch, which keeps the nodes and clients of the old cluster out. */
  epochOf(service: string): bigint {
    // An epoch is a time in milliseconds and a counter of 16 bits. The hash fills the counter, and a quarter of a second.
    return (BigInt(this.#atMs) << 16n) + BigInt(this.#hash(service).readUIntBE(0, 3))
  }

  storeOf(node: string, service: string): StoreId {
    const hex = this.#hash(service, node).toString('hex')
    return storeId(
      `${hex.slice(0, 8)}-${hex.slice(8, 12)}-4${hex.slice(13, 16)}-8${hex.slice(17, 20)}-${hex.slice(20, 32)}`,
    )
  }

  /** @param index of a range in the header; absent for the empty ranges that take the place of missing keys */
  votersOf(service: string, index?: number): StoreId[] {
    return (this.#holders[index ?? -1] ?? this.#gapHolders).map((node) => this.storeOf(node, service))
  }

  #hash(...names: readonly string[]): Buffer {
    return createHash('sha256')
      .update(JSON.stringify([this.#seed, ...names]))
      .digest()
  }
}

/** As the balancers do, it prefers different machines to different zones. Among equals it takes the emptiest nodes. */
function chooseVoters(loads: readonly NodeLoad[]): NodeLoad[] {
  const voters: NodeLoad[] = []
  const sharing = (one: NodeLoad, domain: keyof NodePlace): number =>
    voters.filter((voter) => one[domain] !== undefined && voter[domain] === one[domain]).length
  const bestFirst = (a: NodeLoad, b: NodeLoad): number =>
    sharing(a, 'machine') - sharing(b, 'machine') || sharing(a, 'zone') - sharing(b, 'zone') || a.bytes - b.bytes
  for (let count = 0; count < VOTERS; count++)
    voters.push(
      ...loads
        .filter((one) => !voters.includes(one))
        .sort(bestFirst)
        .slice(0, 1),
    )
  return voters
}
