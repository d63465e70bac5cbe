/** Applies route additions and removals. The result depends only on the stored records and the request, so all replicas agree. */
import { contains, type KvError } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import type { RangeWriter } from '@base-kv/range'
import { outsideRange } from '@base-kv/service-common'
import { entityKey, pathOf, stateLimits } from '@base-kv/topics'
import {
  type FilterRecord,
  membersOf,
  readFilter,
  type Route,
  routeKey,
  isLive,
  type StoredRoute,
  writeFilter,
} from './route-record.ts'

/** Used if neither the request nor the leader's settings give a limit. */
export const GROUP_MEMBERS_MAX = 200
/** Receivers stored inline in the filter's record. */
const RECEIVERS_TOGETHER = 16

export interface ChangedRecord {
  readonly key: Uint8Array
  /** The new value, or null if the record was deleted. */
  readonly value: Uint8Array | null
}

/** @returns the encoded reply, or BadVersion if the first route is outside this range */
export function changeRoutes(
  request: v1.ChangeRoutesRequest,
  isRemoval: boolean,
  { state, changed }: { readonly state: RangeWriter; changed(record: ChangedRecord): void },
): Uint8Array | KvError {
  const results: v1.RouteResult[] = []
  for (const route of request.routes) {
    const key = entityKey(request.tenant, pathOf(route.filter ?? ''))
    const isHere = contains(state.boundary, key)
    if (!isHere && results.length === 0) return outsideRange()
    const change = { request, route, isRemoval, state, changed, filter: { key, ...readFilter(state.get(key)) } }
    results.push(isHere ? (route.group ? changeGroup(change) : changeOne(change)) : v1.RouteResult.ROUTE_ELSEWHERE)
  }
  return v1.ChangeRoutesReply.encode({ results }).finish()
}

interface Change {
  readonly request: v1.ChangeRoutesRequest
  readonly route: Route
  readonly isRemoval: boolean
  readonly state: RangeWriter
  changed(record: ChangedRecord): void
  readonly filter: FilterRecord & { readonly key: Uint8Array }
}

function changeOne(change: Change): v1.RouteResult {
  const { request, route, isRemoval, state, filter } = change
  const { nowMs } = request
  const among = filter.receivers.find(({ receiver }) => (receiver ?? '') === (route.receiver ?? ''))
  const key = among || filter.more === 0 ? null : routeKey(request.tenant, route)
  const own = key ? state.get(key) : undefined
  const stored = own ? v1.StoredRoute.decode(own) : among
  const after = next(stored, route, isRemoval, nowMs)
  if (after === null) return v1.RouteResult.ROUTE_OUTDATED
  if (own || (!among && filter.receivers.length >= RECEIVERS_TOGETHER)) {
    putExtraRecord(change, own === undefined, v1.StoredRoute.encode(after).finish())
  } else {
    const others = filter.receivers.filter(
      (one) => one === among || !isExpiredTombstone(one, nowMs - stateLimits.rememberedMs),
    )
    const receiver = { ...after, receiver: route.receiver ?? '' }
    filter.receivers = among ? others.map((one) => (one === among ? receiver : one)) : [...others, receiver]
    putFilter(change)
  }
  return resultOf(stored, isRemoval)
}

function changeGroup(change: Change): v1.RouteResult {
  const { request, route, isRemoval, state } = change
  const { nowMs, groupMembersMax } = request
  const before = state.get(routeKey(request.tenant, route))
  const members = membersOf(before)
  const at = members.findIndex(({ receiver }) => (receiver ?? '') === (route.receiver ?? ''))
  const stored = members[at]
  const after = next(stored, route, isRemoval, nowMs)
  if (after === null) return v1.RouteResult.ROUTE_OUTDATED
  const isNew = !isRemoval && !(stored && isLive(stored))
  if (isNew && members.filter(isLive).length >= (groupMembersMax || GROUP_MEMBERS_MAX)) {
    return v1.RouteResult.ROUTE_GROUP_FULL
  }
  const member = { ...after, receiver: route.receiver ?? '' }
  // A member that rejoins moves to the end of the list.
  const others = members.filter(
    (one, i) => (i !== at || !isNew) && !isExpiredTombstone(one, nowMs - stateLimits.rememberedMs),
  )
  const place = others.findIndex((one) => one === stored)
  if (place < 0) others.push(member)
  else others[place] = member
  putExtraRecord(change, before === undefined, v1.StoredGroup.encode({ members: bounded(others) }).finish())
  return resultOf(stored, isRemoval)
}

/** Drops the oldest tombstone if there is one too many. */
function bounded(members: readonly StoredRoute[]): StoredRoute[] {
  const removed = members.filter((one) => !isLive(one))
  if (removed.length <= stateLimits.groupRemovalsMax) return [...members]
  const oldest = removed.reduce((a, b) => ((b.removedMs ?? 0) < (a.removedMs ?? 0) ? b : a))
  return members.filter((one) => one !== oldest)
}

/** Writes an overflow or group record, and counts it in the filter's record. */
function putExtraRecord(change: Change, isNew: boolean, value: Uint8Array): void {
  const { request, route, state, changed, filter } = change
  const key = routeKey(request.tenant, route)
  state.put(key, value)
  changed({ key, value })
  if (!isNew) return
  filter.more++
  putFilter(change)
}

function putFilter({ state, changed, filter }: Change): void {
  changed({ key: filter.key, value: writeFilter(state, filter.key, filter) })
}

const resultOf = (stored: StoredRoute | undefined, isRemoval: boolean): v1.RouteResult =>
  isRemoval && !(stored && isLive(stored)) ? v1.RouteResult.ROUTE_ABSENT : v1.RouteResult.ROUTE_DONE

/** The route after a change, or null if a later change has superseded it. */
function next(stored: StoredRoute | undefined, route: Route, isRemoval: boolean, nowMs: number): StoredRoute | null {
  const known = stored?.incarnation ?? 0
  const incarnation = route.incarnation ?? 0
  if (stored && (known > incarnation || (known === incarnation && !isRemoval && !isLive(stored)))) return null
  if (isRemoval) return { incarnation, removedMs: nowMs || 1 }
  return { incarnation, qos: route.qos ?? 0, options: route.options ?? null }
}

/** Whether the route is a tombstone from before `beforeMs`. */
export const isExpiredTombstone = ({ removedMs }: StoredRoute, beforeMs: number): boolean =>
  !!removedMs && removedMs < beforeMs
