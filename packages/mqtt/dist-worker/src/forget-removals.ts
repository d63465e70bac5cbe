/** Garbage collection of route tombstones: the leader finds expired ones in steps, and a command deletes them. */
import { contains } from '@base-kv/base'
import { DistCommand } from '@base-kv/state-client'
import { v1 } from '@base-kv/protocol'
import type { RangeReader, RangeWriter } from '@base-kv/range'
import { type EndStep, findGarbage } from '@base-kv/service-common'
import { entityOf, readEntityKey, stateLimits, textOfBytes } from '@base-kv/topics'
import { isExpiredTombstone } from './change-routes.ts'
import { membersOf, readFilter, type StoredRoute, writeFilter } from './route-record.ts'

/** Empty for a filter's own record; otherwise the tag of a receiver or group record. */
const kindOf = (key: Uint8Array): string => readEntityKey(textOfBytes(key)).rest.slice(0, 1)

function entriesOf(key: Uint8Array, value: Uint8Array): StoredRoute[] {
  const kind = kindOf(key)
  if (kind === '') return readFilter(value).receivers
  return kind === 'r' ? [v1.StoredRoute.decode(value)] : membersOf(value)
}

export function findExpiredTombstones(
  { from, nowMs }: v1.SweepRequest,
  state: RangeReader,
  endStep: EndStep,
): Promise<Uint8Array> {
  const beforeMs = nowMs - stateLimits.rememberedMs
  return findGarbage(state, from, endStep, {
    isGarbage: (key, value) => entriesOf(key, value).some((entry) => isExpiredTombstone(entry, beforeMs)),
    command: (keys) => ({ kind: DistCommand.forget, body: v1.ForgetRoutesRequest.encode({ keys, beforeMs }).finish() }),
  })
}

/** Deletes only tombstones, so cached routes stay valid. */
export function forgetRemovals({ keys, beforeMs }: v1.ForgetRoutesRequest, state: RangeWriter): Uint8Array {
  for (const key of keys ?? []) {
    const value = contains(state.boundary, key) ? state.get(key) : undefined
    if (value === undefined) continue
    const before = entriesOf(key, value)
    const left = before.filter((entry) => !isExpiredTombstone(entry, beforeMs))
    if (left.length === before.length) continue
    if (kindOf(key) === '') writeFilter(state, key, { ...readFilter(value), receivers: left })
    else if (left.length > 0) state.put(key, v1.StoredGroup.encode({ members: left }).finish())
    else {
      state.delete(key)
      const entity = entityOf(key) ?? key
      const filter = readFilter(state.get(entity))
      writeFilter(state, entity, { ...filter, more: Math.max(filter.more - 1, 0) })
    }
  }
  return new Uint8Array(0)
}
