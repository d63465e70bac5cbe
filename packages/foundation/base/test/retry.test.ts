import { expect, test } from '@jest/globals'
import { errorCodes, isRetryable, isRetryableIfIdempotent, KvError, retry } from '../src/index.ts'

const codesOf = (predicate) => Object.keys(errorCodes).filter((code) => predicate(new KvError(code, '')))

test('only a request that was not applied is always retryable', () => {
  expect(codesOf(isRetryable)).toEqual(['BadVersion', 'TryLater', 'Unreachable'])
  expect(codesOf((error) => isRetryableIfIdempotent(error) && !isRetryable(error))).toEqual([
    'OutcomeUnknown',
    'DeadlineExceeded',
  ])
  expect(isRetryableIfIdempotent(Object.assign(new Error(), { retry: true }))).toBe(false)
})

/** Fails with each code in order, and then succeeds. */
const failing =
  (...codes) =>
  async () => {
    if (codes.length > 0) throw new KvError(codes.shift(), '')
    return 'done'
  }

test('retry pauses after each retryable error, and stops at another', async () => {
  const paused = []
  const options = { shouldRetry: isRetryable, pause: async ({ code }) => void paused.push(code) }
  expect(await retry(failing('TryLater', 'Unreachable'), options)).toBe('done')
  await expect(retry(failing('BadVersion', 'OutcomeUnknown'), options)).rejects.toMatchObject({
    code: 'OutcomeUnknown',
  })
  expect(paused).toEqual(['TryLater', 'Unreachable', 'BadVersion'])
})

test('a pause that throws gives up', async () => {
  const pause = () => Promise.reject(new Error('late'))
  await expect(retry(failing('TryLater'), { shouldRetry: isRetryable, pause })).rejects.toThrow('late')
})
