/** What is a topic and what a filter, as MQTT has it (section 4.7 of its specification, version 5). */
import { KvError } from '@base-kv/base'

export interface TopicLimits {
  readonly bytesMax: number
  readonly levelsMax: number
  readonly levelBytesMax: number
}

export const defaultTopicLimits: TopicLimits = { bytesMax: 1_024, levelsMax: 32, levelBytesMax: 256 }

/**
 * Of messages that are not kept, and of filters that only name what is there, perhaps since wider limits held: what MQTT itself
 * allows, but for levels without end.
 */
export const passingTopicLimits: TopicLimits = { bytesMax: 65_535, levelsMax: 1_000, levelBytesMax: 65_535 }

/** Code points that MQTT lets a receiver refuse; the lowest two are what ends levels in keys. */
const CONTROL = /[\x00-\x1f\x7f-\x9f]/

/**
 * Of a message for one member of a group, `$shared/GROUP/MEMBER/`, before the topic to which it was published. The limits are for
 * that one: what may be published must reach its groups too.
 */
const MEMBERS_ADDRESS = /^\$o?shared\/[^/]{1,1024}\/[\w-]{22}\/(?=.)/

/** @returns why nothing can be published to it, or null */
export function checkTopic(topic: string, limits: TopicLimits): KvError | null {
  const bad = checkText('topic', topic, limits)
  if (bad) return bad
  if (!/[+#]/.test(topic)) return null
  return refuse('topic', topic, 'has a wildcard', 'publish to one topic; wildcards are for filters')
}

/** @returns why nobody can subscribe to it, or null */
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
  const limited = text.replace(MEMBERS_ADDRESS, '')
  const bytes = Buffer.byteLength(limited)
  if (bytes > limits.bytesMax) {
    return refuse(
      what,
      text,
      `has ${bytes} bytes, the limit is ${limits.bytesMax}`,
      'shorten it, or raise topics.bytesMax',
    )
  }
  if (!text.isWellFormed() || CONTROL.test(text)) {
    return refuse(what, text, 'has a control character', 'remove control characters from the topic')
  }
  const levels = limited.split('/')
  if (levels.length > limits.levelsMax) {
    return refuse(
      what,
      text,
      `has ${levels.length} levels, the limit is ${limits.levelsMax}`,
      'shorten it, or raise topics.levelsMax',
    )
  }
  const long = levels.find((level) => Buffer.byteLength(level) > limits.levelBytesMax)
  if (long === undefined) return null
  return refuse(
    what,
    text,
    `has a level of over ${limits.levelBytesMax} bytes`,
    'shorten it, or raise topics.levelBytesMax',
  )
}

function refuse(what: string, text: string, why: string, hint: string): KvError {
  return new KvError('BadRequest', `the ${what} ${JSON.stringify(text.slice(0, 64))} ${why}`, { hint })
}
