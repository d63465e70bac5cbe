/**
 * The storage layout of routes. A filter's record holds its receivers inline. Most filters have few, so one point read returns
 * them all. When that record is full, each further receiver gets an overflow record after it, keyed by name. Each shared group
 * has one record with all members, so that its limit is checked in one place. The filter's record counts these extra records.
 *
 * A removed route leaves a tombstone with the removal's incarnation for a while, so that a delayed older addition cannot
 * restore it.
 */
import { ownBytes } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import type { RangeWriter } from '@base-kv/range'
import { byteText, entityKey, pathIn, pathOf, textOf, topicOf } from '@base-kv/topics'

export type Route = v1.Route.$Properties
export type StoredRoute = v1.StoredRoute.$Properties

const RECEIVER = 'r'
const GROUP = 's'
const ORDERED_GROUP = 'o'

export interface FilterRecord {
  receivers: StoredRoute[]
  more: number
}

/** The key of an overflow or group record. */
export function routeKey(tenant: string, { filter, receiver, group, ordered }: Route): Uint8Array {
  const name = group ? (ordered ? ORDERED_GROUP : GROUP) + byteText(group) : RECEIVER + byteText(receiver ?? '')
  return entityKey(tenant, pathOf(filter ?? '') + name)
}

export function readFilter(value: Uint8Array | undefined): FilterRecord {
  const { receivers = null, more }: v1.StoredFilter.$Properties = value ? v1.StoredFilter.decode(value) : {}
  return { receivers: receivers ?? [], more: more ?? 0 }
}

/** @returns the new value, or null if the record was deleted */
export function writeFilter(state: RangeWriter, key: Uint8Array, filter: FilterRecord): Uint8Array | null {
  const isEmpty = filter.receivers.length === 0 && filter.more === 0
  const value = isEmpty ? null : v1.StoredFilter.encode(filter).finish()
  if (value === null) state.delete(key)
  else state.put(key, value)
  return value
}

/**
 * The live routes of a record.
 * @param text the key without the tenant prefix, as Latin-1
 */
export function routesIn(text: string, value: Uint8Array): Route[] {
  const path = pathIn(text)
  const filter = topicOf(path)
  const kind = text[path.length]
  if (kind === undefined) return liveRoutes(readFilter(value).receivers, { filter })
  const name = textOf(text.slice(path.length + 1))
  if (kind === RECEIVER)
    return liveRoutes([Object.assign(v1.StoredRoute.decode(value), { receiver: name })], { filter })
  return liveRoutes(membersOf(value), { filter, group: name, ...(kind === ORDERED_GROUP ? { ordered: true } : {}) })
}

export const membersOf = (value: Uint8Array | undefined): StoredRoute[] =>
  value === undefined ? [] : (v1.StoredGroup.decode(value).members ?? [])

/** False for a tombstone. */
export const isLive = ({ removedMs }: StoredRoute): boolean => !removedMs

/** The match cache keeps them. */
const liveRoutes = (stored: readonly StoredRoute[], of: Route): Route[] =>
  stored.filter(isLive).map(({ receiver, incarnation, qos, options }) => ({
    ...of,
    receiver: receiver ?? '',
    incarnation: incarnation ?? 0,
    ...(qos ? { qos } : {}),
    ...(options?.length ? { options: ownBytes(options) } : {}),
  }))
