/**
 * What the subscriber of a stored subscription may receive. The subscription names its principal, so any broker can apply
 * its current access rules, also while the client is offline.
 */
import { isMembersTopic, publishedTopic } from '@base-kv/state-client'
import type { v1 } from '@base-kv/protocol'
import { matches } from '@base-kv/topics'
import type { Host, Rights } from '../host.ts'
import { principalOf } from '../sessions/sessions.ts'

type Subscriptions = readonly v1.Subscription.$Properties[]

/** The messages of a batch share their routes, so this saves decoding the options for each. */
const principals = new WeakMap<Uint8Array, string>()

/**
 * @param options of a stored subscription or its route
 * @returns null if this broker cannot tell
 */
export function rightsOf(
  { access }: Pick<Host, 'access'>,
  client: string,
  options: Uint8Array | null | undefined,
): Rights | null {
  if (!access?.rulesVersion() || !options?.length) return null
  const principal = principals.get(options) ?? principalOf({ options }) ?? ''
  principals.set(options, principal)
  return principal ? access.rightsOf(client, principal) : null
}

/** Whether the subscription delivers the message. A job that is already assigned needs no permission for its filter. */
export const delivers = (rights: Rights, filter: string, topic: string): boolean =>
  rights.topics.hasTopic(publishedTopic(topic)) && (isMembersTopic(topic) || rights.topics.hasFilter(filter))

/** Whether a queued message would be discarded if the client connected now. */
export function isDenied(rights: Rights, subscriptions: Subscriptions, topic: string): boolean {
  const levels = topic.split('/')
  const matching = subscriptions.filter(({ filter }) => matches((filter ?? '').split('/'), levels))
  if (matching.length === 0) return !rights.topics.hasTopic(publishedTopic(topic))
  return !matching.some(({ filter }) => delivers(rights, filter ?? '', topic))
}

/** Whether the client may receive every message that matches the subscriptions. */
export const allowsAll = ({ topics }: Rights, subscriptions: Subscriptions): boolean =>
  subscriptions
    .map(({ filter }) => publishedTopic(filter ?? ''))
    .every((filter) => topics.hasFilter(filter) && !topics.deniesPartOf(filter))
