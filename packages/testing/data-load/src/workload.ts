import type { Clock, Random } from '@base-kv/base'
import type { SnapshotClient } from '@base-kv/client/internal'

export interface DataLoadOptions {
  /** Keeps the keys of concurrent loads apart. */
  readonly name: string
  /** Each key starts with one of these, so that splits separate the keys. */
  readonly letters: string
  /** The mean pause between two steps of a worker. */
  readonly pauseMs: number
  /** How fast a node's clock may run; a TTL is shorter by this factor there. */
  readonly clockRateMax: number
  /** The watch history is so short that a watcher can fall out of it, and must then start again. */
  readonly mayLoseHistory?: boolean
}

export interface DataLoadDeps {
  readonly client: SnapshotClient
  readonly clock: Clock
  readonly random: Random
  sleep(delayMs: number): Promise<void>
}

export interface Workload extends DataLoadOptions, DataLoadDeps {
  /** A key of this load; under a random letter unless one is given. */
  key(suffix: string, letter?: string): string
  /** Records a violation unless `holds`. */
  check(holds: boolean, violation: string): void
}

export const text = (bytes: Uint8Array | undefined): string => Buffer.from(bytes ?? []).toString()
