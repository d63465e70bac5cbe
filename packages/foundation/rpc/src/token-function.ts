/** Bearer tokens that change while a channel is open. */
import { KvError, withTimeout } from '@base-kv/base'
import type { BidiEvents, ChannelOptions, TokenFunction } from './channel-types.ts'
import { timers } from './real-timers.ts'

const ANSWER_WITHIN_MS = 10_000

/** To be spread into the options of a channel. */
export const tokenOptions = (
  token: string | TokenFunction | null | undefined,
): Pick<ChannelOptions, 'token' | 'currentToken'> =>
  typeof token === 'function' ? { currentToken: token } : token ? { token } : {}

/** Calls the token function. Its failure counts as temporary, because its identity provider may only be down. */
export async function askForToken(current: TokenFunction, deadlineMs = Infinity): Promise<string | KvError> {
  const options = { hint: 'check the function in the option token', reason: 'noToken' } as const
  const timeoutMs = Math.min(deadlineMs, ANSWER_WITHIN_MS)
  try {
    const asking = (async () => ({ token: (await current()) as unknown }))()
    const answer = await withTimeout(timers, timeoutMs, asking)
    if (!answer) return new KvError('TryLater', `the token function did not answer within ${timeoutMs} ms`, options)
    const token = typeof answer.token === 'string' ? answer.token.trim() : ''
    if (/^[!-~]+$/.test(token)) return token
    return new KvError('BadConfig', 'the token function must return a string of printable ASCII', options)
  } catch (cause) {
    const reason = cause instanceof Error ? cause.message : String(cause)
    return new KvError('TryLater', `the token function failed: ${reason}`, { ...options, cause })
  }
}

/** A call whose token has expired may be repeated if the function now has another one. */
export const retryableWithNewToken = (
  events: BidiEvents,
  current: TokenFunction,
  sent: Promise<string | KvError>,
): BidiEvents => ({
  onMessage: (reply) => events.onMessage(reply),
  onOpen: () => events.onOpen?.(),
  onDrain: () => events.onDrain?.(),
  onEnd(error) {
    if (error?.reason !== 'tokenExpired') return events.onEnd(error)
    void Promise.all([sent, askForToken(current)]).then(([before, now]) => {
      if (now instanceof KvError) events.onEnd(now)
      else events.onEnd(now === before ? error : new KvError('TryLater', error.message, { cause: error }))
    })
  },
})
