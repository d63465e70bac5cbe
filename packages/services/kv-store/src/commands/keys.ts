/** The commands that write one key. */
import { type KvError, sameBytes } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import { checkKey, checkValue, EMPTY, KvCommand, type KvLimits, type Sized } from '../kv-commands.ts'
import { putSizes, readKey, readPut } from '../request-readers.ts'
import { toKey } from '../spans.ts'
import { type Applying, claimFirstKey, type Command, onlyFirstKey, refuseWrite, writesFirstKey } from './command.ts'

const ONE_KEY = {
  traits: [],
  admit: () => null,
  claim: claimFirstKey,
  // The body stands in for the value, which is smaller.
  writes: (body) => writesFirstKey(body, body),
  complete: (body) => body,
} satisfies Partial<Command>

export const keyCommands: readonly Command[] = [
  {
    ...ONE_KEY,
    kind: KvCommand.put,
    request: { operation: 'put', routingKey: readKey },
    freesSpace: () => false,
    check: (body, limits) => checkPut(putSizes(body), limits),
    reads: () => 0,
    apply(body, range) {
      const { key, value } = readPut(body)
      return write(range, toKey(key), value)
    },
  },
  {
    ...ONE_KEY,
    kind: KvCommand.delete,
    request: { operation: 'delete', routingKey: readKey },
    freesSpace: () => true,
    check: (body) => checkKey(v1.DeleteRequest.decode(body).key),
    reads: () => 0,
    deletedKeys: onlyFirstKey,
    apply: (body, range) => write(range, toKey(v1.DeleteRequest.decode(body).key), null),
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
      if (succeeded) write(range, key, value)
      return v1.CompareAndSetReply.encode(succeeded ? { succeeded } : { current }).finish()
    },
  },
]

const checkPut = ({ key, value }: Record<'key' | 'value', Sized>, limits: KvLimits): KvError | null =>
  checkKey(key) ?? checkValue(value, limits)

function write(range: Applying, key: string, value: Uint8Array | null): Uint8Array | KvError {
  const { state, pairs } = range
  const refusal = refuseWrite(range, key)
  if (refusal) return refusal
  if (value) state.put(pairs, key, value, state.advance(), null)
  else state.delete(pairs, key, state.advance())
  return EMPTY
}
