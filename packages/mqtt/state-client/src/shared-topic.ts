/**
 * A shared-group member subscribes to `$shared/GROUP/MEMBER/FILTER`, or `$oshared/…` in an ordered group, and receives
 * messages on their original topic with the same prefix. MEMBER is a short hash, and the services apply topic limits only to
 * the part after the prefix, so any topic that can be published can reach its groups.
 */
import { hash } from 'node:crypto'
import type { v1 } from '@base-kv/protocol'

export interface Membership {
  readonly group: string
  readonly filter: string
  readonly client: string
  /** All messages of one publisher go to one member, in order. */
  readonly ordered: boolean
}

const ROOT = '$shared'
const ORDERED_ROOT = '$oshared'
/** Levels before the message's own topic. */
export const ADDRESS_LEVELS = 3
/** Enough hash bytes to rule out collisions between members. */
const MEMBER_BYTES = 16

export const isOrderedMembersTopic = (topic: string): boolean => topic.startsWith(`${ORDERED_ROOT}/`)

export const isMembersTopic = (topic: string): boolean => topic.startsWith(`${ROOT}/`) || isOrderedMembersTopic(topic)

/** @param topic a message's topic, or the group's filter */
export function membersTopic({ group, filter, client, ordered }: Membership, topic: string): string {
  const name = hash('sha256', JSON.stringify([client, filter]), 'buffer')
  const member = name.subarray(0, MEMBER_BYTES).toString('base64url')
  return [ordered ? ORDERED_ROOT : ROOT, group, member, topic].join('/')
}

/** Parses a member's filter. Returns null if it is not one, or belongs to another client. */
export function membershipOf(client: string, membersFilter: string): Membership | null {
  if (!isMembersTopic(membersFilter)) return null
  const [root, group = ''] = membersFilter.split('/')
  const filter = publishedTopic(membersFilter)
  const member = { group, filter, client, ordered: root === ORDERED_ROOT }
  return membersTopic(member, filter) === membersFilter ? member : null
}

export const INCARNATIONS_PER_MS = 1_000

/** An incarnation above that of every earlier change, unless that change came from a clock that is ahead. */
export const currentIncarnation = (): number => Date.now() * INCARNATIONS_PER_MS

/** Orders one caller's changes to groups, also within a millisecond. */
export class Incarnations {
  #last = 0

  next(): number {
    return (this.#last = Math.max(this.#last + 1, currentIncarnation()))
  }
}

/** A member's route, with an incarnation that supersedes all earlier changes. */
export function memberRoute(
  { group, filter, client, ordered }: Membership,
  incarnations: Incarnations,
): v1.Route.$Properties {
  return { group, filter, receiver: client, ordered, incarnation: incarnations.next() }
}

/** The filter as the client gave it. A shared subscription is kept under the member's private filter. */
export function subscribedFilter(client: string, filter: string): string {
  const member = membershipOf(client, filter)
  return member ? `$${member.ordered ? 'o' : ''}share/${member.group}/${member.filter}` : filter
}

/** The topic to which the message was published. */
export const publishedTopic = (topic: string): string =>
  isMembersTopic(topic) ? topic.split('/').slice(ADDRESS_LEVELS).join('/') : topic
