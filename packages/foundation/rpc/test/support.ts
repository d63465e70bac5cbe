import { type Log, silentLog } from '@base-kv/base'

export const log: Log = silentLog

/** The error that a promise rejects with. */
export async function failure(
  promise: Promise<unknown>,
): Promise<Error & { code?: string; hint?: string; applied?: string }> {
  try {
    await promise
  } catch (thrown) {
    return thrown as Error
  }
  throw new Error('it did not fail')
}
