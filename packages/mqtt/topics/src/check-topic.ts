/** Validates topic names and filters (MQTT 5, section 4.7). */
import { KvError } from '@base-kv/base'

export interface TopicLimits {
  readonly bytesMax: number
  readonly levelsMax: number
  readonly levelBytesMax: number
}

export const defaultTopicLimits: TopicLimits = { bytesMax: 1_024, levelsMax: 32, levelBytesMax: 256 }

/**
 * Limits for messages that are not stored, and for filters that select existing data, which may predate a lower limit. These
 * are MQTT's own limits, plus a bound on levels.
 */
export const passingTopicLimits: TopicLimits = { bytesMax: 65_535, levelsMax: 1_000, levelBytesMax: 65_535 }

/** Code points that MQTT allows a receiver to reject. The lowest two are the separators in keys. */
const CONTROL = /[\x00-\x1f\x7f-\x9f]/

/**
 * The prefix of a message for one group member: `$shared/GROUP/MEMBER/`. Limits apply to the topic after it, so that anything
 * that can be published can also reach its groups.
 */
const MEMBERS_ADDRESS = /^\$o?shared\/[^/]{1,1024}\/[\w-]{22}\/(?=.)/

/** @returns BadRequest if the topic is invalid, otherwise null */
export function checkTopic(topic: string, limits: TopicLimits): KvError | null {
  const bad = checkText('topic', topic, limits)
  if (bad) return bad
  if (!/[+#]/.test(topic)) return null
  return refuse('topic', topic, 'has a wildcard', 'publish to one topic; wildcards are for filters')
}

/** @returns BadRequest if the filter is invalid, otherwise null */
export function checkFilter(filter: string, limits: TopicLimits): KvError | null {
  const bad = checkText('filter', filter, limits)
  if (bad) return bad
  const levels = filter.split('/')
  const stray = levels.findIndex(
    (level, at) =>
      (level.includes('#') && (level !== '#' || at < levels.length - 1)) || (level.includes('+') && level !== '+'),
  )
  if (stray < 0) return null
  return refuse(
    'filter',
    filter,
    `has a wildcard within level ${stray + 1}`,
    '+ must occupy a whole level, and # the whole last level',
  )
}

function checkText(what: string, text: string, limits: TopicLimits): KvError | null {
  if (text === '') return new KvError('BadRequest', `the ${what} is empty`, { hint: 'give at least one character' })
  const overLimit = (why: string, limit: keyof TopicLimits) =>
    refuse(what, text, why, `shorten it, or raise topics.${limit}`)
  const limited = text.replace(MEMBERS_ADDRESS, '')
  const bytes = Buffer.byteLength(limited)
  if (bytes > limits.bytesMax) return overLimit(`has ${bytes} bytes, the limit is ${limits.bytesMax}`, 'bytesMax')
  if (!text.isWellFormed() || CONTROL.test(text)) {
    return refuse(what, text, 'has a control character', 'remove control characters from the topic')
  }
  const levels = limited.split('/')
  if (levels.length > limits.levelsMax) {
    return overLimit(`has ${levels.length} levels, the limit is ${limits.levelsMax}`, 'levelsMax')
  }
  const long = levels.find((level) => Buffer.byteLength(level) > limits.levelBytesMax)
  return long === undefined ? null : overLimit(`has a level of over ${limits.levelBytesMax} bytes`, 'levelBytesMax')
}

function refuse(what: string, text: string, why: string, hint: string): KvError {
  return new KvError('BadRequest', `the ${what} ${JSON.stringify(text.slice(0, 64))} ${why}`, { hint })
}
