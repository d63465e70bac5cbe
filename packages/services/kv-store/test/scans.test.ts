/** Who gets a place when a node serves as many scans as it can. */
import { expect, test } from '@jest/globals'
import { limits } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import { Scans } from '../src/scans.ts'

const PAGE = v1.ScanPage.encode({ items: [{ key: Buffer.from('k') }] }).finish()

test('unread scans give way to another connection soon, and to their own only after ten seconds', async () => {
  let nowMs = 0
  const deadlineIn = (ms: number, untilMs = nowMs + ms) => ({ remainingMs: () => untilMs - nowMs })
  const scans = new Scans({ deadlineIn } as never)
  const failures: string[] = []
  const start = async (peer: string) => {
    const fail = ({ message }: Error) =>
      failures.push(`${peer}: ${message.includes('aborted') ? 'aborted' : 'refused'}`)
    const stream = { write: () => false, drained: () => new Promise(() => {}), fail }
    void scans.serve({}, async () => PAGE, { peer } as never, stream as never)
    await Promise.resolve()
    return failures.splice(0)
  }
  for (let count = 0; count < limits.scansMax; count++) expect(await start('greedy')).toEqual([])
  expect(await start('other')).toEqual(['other: refused'])
  nowMs = 100
  expect(await start('greedy')).toEqual(['greedy: refused'])
  expect(await start('other')).toEqual(['greedy: aborted'])
  nowMs = 10_000
  expect(await start('greedy')).toEqual(['greedy: aborted'])
})
