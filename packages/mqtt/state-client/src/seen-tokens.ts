/** Deduplication of QoS 2 messages, shared by inbox.store and by brokers. */

/** Identifies a QoS 2 message across retransmissions. See `PublishId` in raw.proto. */
export interface PublishId {
  readonly publisher: string
  readonly token: number
  readonly floor: number
}

/** What a subscriber has received from one publisher. */
export interface SeenTokens {
  floor: number
  tokens: number[]
}

/** Reached only if a publisher abandons a message, which stops its floor from rising. */
const TOKENS_MAX = 1_024

/**
 * Records a message.
 * @returns false if it is a duplicate
 */
export function recordToken(seen: SeenTokens, { token, floor }: PublishId): boolean {
  if (floor > seen.floor) {
    seen.floor = floor
    seen.tokens = seen.tokens.filter((one) => one >= floor)
  }
  if (token < seen.floor || seen.tokens.includes(token)) return false
  if (seen.tokens.push(token) > TOKENS_MAX) seen.tokens.shift()
  return true
}
