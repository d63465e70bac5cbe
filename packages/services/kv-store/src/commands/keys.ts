/** The commands that write one key. */
import { type KvError, sameBytes } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import { replayLevels } from '@base-kv/range'
import { checkKey, checkValue, EMPTY, KvCommand, type KvLimits, type Sized } from '../kv-commands.ts'
import { encodePutReply } from '../put-reply.ts'
import { putSizes, readKey, readPut } from '../request-readers.ts'
import { toKey } from '../spans.ts'
import { readMeta } from '../state/entry.ts'
import { type Applying, claimFirstKey, type Command, onlyFirstKey, refuseWrite, writesFirstKey } from './command.ts'

const ONE_KEY = {
  traits: [],
  admit: () => null,
  claim: claimFirstKey,
  // The body stands in for the value, which is smaller.
  writes: (body) => writesFirstKey(body, body),
  complete: (body) => body,
} satisfies Partial<Command>

/** Copied out of the encoder's shared buffer. */
const deleteReply = (found: boolean): Uint8Array => Uint8Array.from(v1.DeleteReply.encode({ found }).finish())
const FOUND = deleteReply(true)
const NOT_FOUND = deleteReply(false)

export const keyCommands: readonly Command[] = [
  {
    ...ONE_KEY,
    kind: KvCommand.put,
    request: { operation: 'put', routingKey: readKey },
    freesSpace: () => false,
    check: (body, limits) => checkPut(putSizes(body), limits),
    reads: () => 0,
    apply(body, range) {
      const { key: bytes, value } = readPut(body)
      const key = toKey(bytes)
      const refusal = refuseWrite(range, key)
      if (refusal) return refusal
      const revision = put(range, key, value)
      return range.state.level < replayLevels.writeResults ? EMPTY : encodePutReply(revision)
    },
  },
  {
    ...ONE_KEY,
    kind: KvCommand.delete,
    request: { operation: 'delete', routingKey: readKey },
    freesSpace: () => true,
    check: (body) => checkKey(v1.DeleteRequest.decode(body).key),
    // It returns no value, so an entry may hold as many deletes as a Remove has keys.
    reads: () => 1 / 8,
    readKeys: onlyFirstKey,
    readsFromLevel: replayLevels.writeResults,
    deletedKeys: onlyFirstKey,
    apply(body, range) {
      const { state, pairs } = range
      const key = toKey(v1.DeleteRequest.decode(body).key)
      const refusal = refuseWrite(range, key)
      if (refusal) return refusal
      const reports = state.level >= replayLevels.writeResults
      const old = reports ? readMeta(pairs, key) : undefined
      state.delete(pairs, key, state.advance(), false, old)
      if (!reports) return EMPTY
      return old ? FOUND : NOT_FOUND
    },
  },
  {
    ...ONE_KEY,
    kind: KvCommand.compareAndSet,
    request: { operation: 'compareAndSet', routingKey: readKey },
    freesSpace: () => false,
    check: (body, limits) => checkPut(v1.CompareAndSetRequest.decode(body), limits),
    reads: () => 1,
    readKeys: onlyFirstKey,
    apply(body, range) {
      const { key: bytes, expect, value } = v1.CompareAndSetRequest.decode(body)
      const key = toKey(bytes)
      const refusal = refuseWrite(range, key)
      if (refusal) return refusal
      const current = range.pairs.get(key) ?? null
      const succeeded = expect && current ? sameBytes(current, expect) : !expect && !current
      if (succeeded) put(range, key, value)
      return v1.CompareAndSetReply.encode(succeeded ? { succeeded } : { current }).finish()
    },
  },
]

const checkPut = ({ key, value }: Record<'key' | 'value', Sized>, limits: KvLimits): KvError | null =>
  checkKey(key) ?? checkValue(value, limits)

/** @returns the key's revision */
function put({ state, pairs }: Applying, key: string, value: Uint8Array): number {
  const revision = state.advance()
  state.put(pairs, key, value, revision, null)
  return revision
}
