/**
 * Records which QoS 2 messages each session has received, for the duration of one insert. Publishers are hashed into a
 * fixed number of records per session, each of which evicts its least recent publisher, so no sweep is needed.
 */
import { type PublishId, recordToken, type SeenTokens } from '@base-kv/state-client'
import { v1 } from '@base-kv/protocol'
import type { RangeWriter } from '@base-kv/range'
import type { SessionKeys } from './inbox-keys.ts'

// Both are part of the log format.
const BUCKETS = 1_024
const BUCKET_PUBLISHERS = 64

export class Deduplicator {
  readonly #state: RangeWriter
  readonly #buckets = new Map<string, Map<string, SeenTokens>>()

  constructor(state: RangeWriter) {
    this.#state = state
  }

  /** @returns false if the session has already received the message */
  record(session: SessionKeys, id: PublishId): boolean {
    const bucket = this.#load(session.seenTokens(bucketOf(id.publisher)))
    const seen = bucket.get(id.publisher) ?? { floor: 0, tokens: [] }
    bucket.delete(id.publisher)
    bucket.set(id.publisher, seen)
    return recordToken(seen, id)
  }

  /** Undoes `record` for a message that the session has refused. */
  forget(session: SessionKeys, { publisher, token }: PublishId): void {
    const seen = this.#load(session.seenTokens(bucketOf(publisher))).get(publisher)
    if (seen) seen.tokens = seen.tokens.filter((one) => one !== token)
  }

  save(): void {
    for (const [key, bucket] of this.#buckets) {
      const publishers = [...bucket].slice(-BUCKET_PUBLISHERS).map(([publisher, seen]) => ({ publisher, ...seen }))
      this.#state.put(key, v1.StoredSeenTokens.encode({ publishers }).finish())
    }
  }

  #load(key: string): Map<string, SeenTokens> {
    const loaded = this.#buckets.get(key)
    if (loaded) return loaded
    const stored = this.#state.get(key)
    const bucket = new Map<string, SeenTokens>()
    for (const { publisher, floor, tokens } of stored ? v1.StoredSeenTokens.decode(stored).publishers : []) {
      bucket.set(publisher ?? '', { floor: floor ?? 0, tokens: [...(tokens ?? [])] })
    }
    this.#buckets.set(key, bucket)
    return bucket
  }
}

function bucketOf(publisher: string): number {
  let hash = 0
  for (let at = 0; at < publisher.length; at++) hash = (hash * 31 + publisher.charCodeAt(at)) % BUCKETS
  return hash
}
