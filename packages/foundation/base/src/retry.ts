/** Which errors are worth another attempt, and the loop that makes it. */
import { KvError } from './errors.ts'

/** The request was not applied, and may succeed later. Any request can be repeated after it. */
export const isRetryable = (thrown: unknown): boolean => thrown instanceof KvError && thrown.retry

/** Also true if the request may have been applied. Only a read, or a write that is idempotent or deduplicated, can be repeated. */
export const isRetryableIfIdempotent = (thrown: unknown): boolean =>
  thrown instanceof KvError && (thrown.retry || thrown.code === 'OutcomeUnknown' || thrown.code === 'DeadlineExceeded')

export interface RetryOptions {
  /** Usually one of the two predicates above. */
  shouldRetry(thrown: unknown): boolean
  /** Waits before the next attempt. To give up, as at a deadline, it throws. */
  pause(thrown: unknown): Promise<void>
}

/**
 * Repeats `attempt` until it succeeds.
 * @throws the first error that `shouldRetry` refuses, or what `pause` throws
 */
export async function retry<T>(attempt: () => Promise<T>, options: RetryOptions): Promise<T> {
  for (;;) {
    try {
      return await attempt()
    } catch (thrown) {
      if (!options.shouldRetry(thrown)) throw thrown
      await options.pause(thrown)
    }
  }
}
