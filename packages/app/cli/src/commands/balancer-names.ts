/** Shows the balancers' commands and reasons with node names and short range IDs. */
import { parseStoreId, rangeNamer } from '@base-kv/base'
import { shortStore } from '@base-kv/health'
import type { Read } from '../call-admin.ts'
import type { ClientFlags } from '../client-options.ts'
import type { Format } from '../output/print.ts'
import { asTyped } from '../program-name.ts'
import { fetchStores } from './inspect.ts'

type CommandJson = Read['/store/balancer/plan']['commands'][number]['command']

/** By store ID, in the order of the names. Includes nodes that are down. */
export async function nodeNames(flags: ClientFlags): Promise<ReadonlyMap<string, string>> {
  return new Map((await fetchStores(flags)).map(({ store, node }) => [store, node]))
}

export class Names {
  /** Wide tables and raw output keep the full ID. */
  readonly range: (id: string) => string
  readonly #nodes: ReadonlyMap<string, string>

  constructor(format: Format, nodes: ReadonlyMap<string, string>, ranges: readonly string[]) {
    this.range = format === 'table' ? rangeNamer(ranges) : (id) => id
    this.#nodes = nodes
  }

  /** @param store a store ID, or already the name of a node */
  node(store: string): string {
    return this.#nodes.get(store) ?? (parseStoreId(store) ? shortStore(store) : store)
  }

  command(command: CommandJson): string {
    const { kind, voters = [], learners = [], target = '', key, right } = command
    const range = this.range(command.range)
    const names = (stores: readonly string[]) => stores.map((store) => this.node(store)).join(',')
    switch (kind) {
      case 'changeReplicas':
        return `replicas of ${range}: ${names(voters)}${learners.length > 0 ? ` learners ${names(learners)}` : ''}`
      case 'transferLeader':
        return `leader of ${range}: ${names([target])}`
      case 'split':
        return `split ${range} at ${key}`
      default:
        return `merge ${range} with ${this.range(right?.range ?? '')}`
    }
  }

  /** A command, if there is one, and the reason. */
  decision({ command, reason }: { command?: CommandJson | null; reason: string }): string {
    return command ? `${this.command(command)} (${asTyped(reason)})` : asTyped(reason)
  }
}
