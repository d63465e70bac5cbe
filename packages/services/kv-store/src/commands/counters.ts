/** The increment command: adds to the decimal integer in a key. */
import { KvError, parseCounter } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import { MONOTONIC_TTL_MAX_MS } from '../expiry/quorum-clock.ts'
import { checkKey, KvCommand } from '../kv-commands.ts'
import { readKey } from '../request-readers.ts'
import { toKey } from '../spans.ts'
import { checkIncrement, incremented, LONGEST_INTEGER, readContent } from '../state/counter.ts'
import {
  type Applying,
  claimFirstKey,
  type Command,
  leaderTime,
  onlyFirstKey,
  refuseWrite,
  withTime,
  writesFirstKey,
} from './command.ts'

const ttlMsOf = (body: Uint8Array): number => v1.IncrementRequest.decode(body).ttlMs ?? 0

export const counterCommands: readonly Command[] = [
  {
    kind: KvCommand.increment,
    request: { operation: 'increment', routingKey: readKey },
    traits: [],
    freesSpace: () => false,
    check(body) {
      leaderTime(body)
      const { key, delta, ttlMs } = v1.IncrementRequest.decode(body)
      return checkKey(key) ?? checkIncrement({ delta: delta ?? 1, ttlMs: ttlMs ?? null })
    },
    admit: (body, leader) => leader.awaitClock(ttlMsOf(body) > MONOTONIC_TTL_MAX_MS),
    claim: claimFirstKey,
    writes: (body) => writesFirstKey(body, LONGEST_INTEGER),
    reads: () => 1,
    readKeys: onlyFirstKey,
    complete(body, leader) {
      const ttlMs = ttlMsOf(body)
      return ttlMs > 0 ? withTime(body, leader.timeMs(ttlMs > MONOTONIC_TTL_MAX_MS)) : body
    },
    apply: increment,
  },
]

function increment(body: Uint8Array, range: Applying): Uint8Array | KvError {
  const { state, pairs } = range
  const request = v1.IncrementRequest.decode(body)
  const key = toKey(request.key)
  const refusal = refuseWrite(range, key)
  if (refusal) return refusal
  const change = { delta: request.delta ?? 1, ttlMs: request.ttlMs ?? null }
  const after = incremented(readContent(pairs, key), change, change.ttlMs ? leaderTime(body) : 0)
  if (after instanceof KvError) return after
  const revision = state.advance()
  state.put(pairs, key, after.value, revision, after.lifetime)
  return v1.IncrementReply.encode({ value: parseCounter(after.value), revision }).finish()
}
