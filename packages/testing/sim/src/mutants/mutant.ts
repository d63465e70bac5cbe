import type { BrokerStore } from '../nodes/brokers/broker-load.ts'
import type { EpisodeName } from '../nodes/run.ts'

/** A known bug: a rewrite of one or two places in the sources of the Raft core, of stores, or of whole nodes. */
export interface Mutant {
  readonly id: string
  /** What the bug does, in a few words. */
  readonly bug: string
  readonly edits: readonly Edit[]
  /** The mode that runs it, instead of bare cores. An MQTT service selects complete nodes with brokers. */
  readonly among?: 'liveness' | 'stores' | 'stores-liveness' | 'nodes' | 'data' | 'data-scenarios' | BrokerStore
  /** The name of the scenario that catches the bug. The seed then varies only its timing. Absent except with `data-scenarios`. */
  readonly scenario?: string
  /** With `nodes`: the episode that catches the bug. Every run of the search then ends with it. Absent if any run can catch it. */
  readonly episode?: EpisodeName
  /** The seed that last caught it, and at which the search starts. */
  readonly seed: number
}

export interface Edit {
  /** Of @base-kv; raft unless given. */
  readonly package?: string
  /** In the package's src. */
  readonly file: string
  readonly find: string
  readonly replace: string
}
