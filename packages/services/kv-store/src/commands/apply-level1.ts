/** The effect of each command at level 1. Old logs hold such entries, so it must write exactly what release 0.1.0 wrote. */
import { contains, KvError, sameBytes } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import { type RangeWriter, unknownCommand } from '@base-kv/range'
import { EMPTY, KvCommand, outside } from '../kv-commands.ts'
import { readPut } from '../request-readers.ts'

export function applyLevel1(kind: number, body: Uint8Array, state: RangeWriter): Uint8Array | KvError {
  switch (kind) {
    case KvCommand.put: {
      const { key, value } = readPut(body)
      if (!contains(state.boundary, key)) return outside()
      state.put(key, value)
      return EMPTY
    }
    case KvCommand.delete: {
      const { key } = v1.DeleteRequest.decode(body)
      if (!contains(state.boundary, key)) return outside()
      state.delete(key)
      return EMPTY
    }
    case KvCommand.compareAndSet:
      return compareAndSet(v1.CompareAndSetRequest.decode(body), state)
    case KvCommand.batch:
      return batch(v1.BatchRequest.decode(body), state)
    default:
      throw unknownCommand(kind)
  }
}

function compareAndSet(request: v1.CompareAndSetRequest, state: RangeWriter): Uint8Array | KvError {
  const { key, value } = request
  if (!contains(state.boundary, key)) return outside()
  const current = state.get(key)
  const expect = request.expect ?? undefined
  const matches = expect === undefined ? current === undefined : current !== undefined && sameBytes(current, expect)
  if (matches) state.put(key, value)
  const reply = matches ? { succeeded: true } : { succeeded: false, ...(current ? { current } : {}) }
  return v1.CompareAndSetReply.encode(reply).finish()
}

function batch({ ops = [] }: v1.BatchRequest.$Properties, state: RangeWriter): Uint8Array | KvError {
  const keys = (ops ?? []).map((op) => op.put?.key ?? op.delete?.key ?? EMPTY)
  const inside = keys.find((key) => contains(state.boundary, key))
  const stray = keys.find((key) => !contains(state.boundary, key))
  if (stray) {
    if (!inside) return outside()
    return new KvError('BadRequest', `keys ${show(inside)} and ${show(stray)} are in different ranges`, {
      hint: 'run `base-kv cluster upgrade` to enable batches across ranges, or send one batch per range',
      reason: 'spansRanges',
    })
  }
  for (const op of ops ?? []) {
    if (op.put) state.put(op.put.key ?? EMPTY, op.put.value ?? EMPTY)
    else if (op.delete) state.delete(op.delete.key ?? EMPTY)
  }
  return EMPTY
}

/** Truncates and quotes a key for an error message. */
const show = (key: Uint8Array): string => JSON.stringify(Buffer.from(key.subarray(0, 64)).toString('utf8'))
