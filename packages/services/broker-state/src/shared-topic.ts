/**
 * What one member of a group listens to: `$shared/GROUP/MEMBER/FILTER`, and `$oshared/…` in an ordered group. It gets its messages
 * on the topic that they were published to, behind the same address. MEMBER is short however long the names are that it stands for,
 * and the stores hold only what is behind the address against their limits: whoever may publish to a topic can reach its groups.
 */
import { hash } from 'node:crypto'
import type { v1 } from '@base-kv/protocol'

export interface Membership {
  readonly group: string
  readonly filter: string
  readonly client: string
  /** What one client publishes goes to one member, in order. */
  readonly ordered: boolean
}

const ROOT = '$shared'
const ORDERED_ROOT = '$oshared'
/** Levels before the message's own topic. */
const ADDRESS_LEVELS = 3
/** So many bytes of a hash are never those of two members. */
const MEMBER_BYTES = 16

export const isMembersTopic = (topic: string): boolean =>
  topic.startsWith(`${ROOT}/`) || topic.startsWith(`${ORDERED_ROOT}/`)

/** @param topic of a message, or the filter of the group */
export function membersTopic({ group, filter, client, ordered }: Membership, topic: string): string {
  const name = hash('sha256', JSON.stringify([client, filter]), 'buffer')
  const member = name.subarray(0, MEMBER_BYTES).toString('base64url')
  return [ordered ? ORDERED_ROOT : ROOT, group, member, topic].join('/')
}

/** As what this client listens to that; null when it is no filter of a member, or another one's. */
export function membershipOf(client: string, membersFilter: string): Membership | null {
  if (!isMembersTopic(membersFilter)) return null
  const [root, group = ''] = membersFilter.split('/')
  const filter = publishedTopic(membersFilter)
  const member = { group, filter, client, ordered: root === ORDERED_ROOT }
  return membersTopic(member, filter) === membersFilter ? member : null
}

export const STAMPS_A_MS = 1_000
let newestStamp = 0

/** Above those of all changes before, by any clock that is not ahead. */
export const stampOfNow = (): number => Date.now() * STAMPS_A_MS

/** The route of a member, as of now: behind all changes before. */
export function memberRoute({ group, filter, client, ordered }: Membership): v1.Route.$Properties {
  newestStamp = Math.max(newestStamp + 1, stampOfNow())
  return { group, filter, receiver: client, ordered, incarnation: newestStamp }
}

/** The topic to which the message was published. */
export const publishedTopic = (topic: string): string =>
  isMembersTopic(topic) ? topic.split('/').slice(ADDRESS_LEVELS).join('/') : topic
