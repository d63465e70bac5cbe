import { X509Certificate } from 'node:crypto'
import { expect, test } from '@jest/globals'
import type { Log } from '@base-kv/base'
import { authority } from '../../../foundation/rpc/test/certificates.ts'
import { watchCertificate } from '../src/certificate-watch.ts'

const DAY_MS = 24 * 3_600_000

test('an expiring certificate is logged daily during its last two weeks', () => {
  const { cert } = authority('test').issue()
  const endMs = new X509Certificate(cert).validToDate.getTime()
  const lines: string[] = []
  const log = {
    warn: (text: string) => void lines.push(`warn ${text}`),
    error: (text: string) => void lines.push(`error ${text}`),
  } as unknown as Log
  let wallMs = endMs - 15.5 * DAY_MS
  let next: (() => void) | null = null
  const timers = {
    after: (_delayMs: number, run: () => void) => {
      next = run
      return () => (next = null)
    },
  }
  const end = watchCertificate(cert, { clock: { monotonicMs: () => 0, wallMs: () => wallMs }, timers, log })
  const loggedAt: number[] = []
  for (let day = 1; day <= 17; day++) {
    wallMs += DAY_MS
    next!()
    loggedAt.push(lines.length)
  }
  expect(loggedAt.slice(0, 3)).toEqual([0, 1, 2])
  expect(lines.filter((line) => line.startsWith('error'))).toHaveLength(2)
  end()
  expect(next).toBeNull()
})
