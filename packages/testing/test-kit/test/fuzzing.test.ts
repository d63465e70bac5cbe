import { pbkdf2 } from 'node:crypto'
import { promisify } from 'node:util'
import { expect, test } from '@jest/globals'
import { KvError } from '@base-kv/base'
import { fuzz } from '../src/index.ts'

const corpus = [Uint8Array.of(4, 1, 2, 3, 4), Uint8Array.of(0)]
const shown = (promise: Promise<unknown>) =>
  promise.then(
    () => 'fine',
    (thrown: Error) => thrown.message,
  )
const isOverLimit = ({ user, system }: NodeJS.CpuUsage) => user + system > 1_010_000

test('counts what is refused, and gives the same inputs for the same seed', async () => {
  const seen: string[][] = []
  for (let run = 0; run < 2; run++) {
    const inputs: string[] = []
    const take = (bytes: Uint8Array) => {
      inputs.push(Buffer.from(bytes).toString('hex'))
      if (bytes[0] !== bytes.length - 1) throw new KvError('Corrupt', 'another length')
      return bytes
    }
    const { refused } = await fuzz({ name: 'lengths', corpus, take, share: 500 })
    expect(refused).toBeGreaterThan(100)
    expect(refused).toBeLessThan(500)
    seen.push(inputs)
  }
  expect(seen[0]).toEqual(seen[1])
})

test('finds a crash, memory for an announced length, and a hang', async () => {
  const crashes = (bytes: Uint8Array) => new DataView(bytes.buffer, bytes.byteOffset, bytes.length).getUint16(0)
  expect(await shown(fuzz({ name: 'crash', corpus, take: crashes }))).toMatch(
    /^crash: input \d+ of seed 1 is answered with "RangeError/,
  )
  const trusts = (bytes: Uint8Array) => new Uint8Array((bytes[0] ?? 0) * 2 ** 20)
  expect(await shown(fuzz({ name: 'memory', corpus, take: trusts }))).toMatch(/takes \d{8,} bytes/)
  const hangs = () => {
    for (const start = process.threadCpuUsage(); !isOverLimit(process.threadCpuUsage(start)););
  }
  expect(await shown(fuzz({ name: 'hang', corpus, take: hangs, share: 1 }))).toMatch(/takes \d{4,} ms/)
})

test('does not count the CPU time of other threads', async () => {
  const take = async () => {
    for (const start = process.cpuUsage(); !isOverLimit(process.cpuUsage(start));)
      await promisify(pbkdf2)('', '', 100_000, 32, 'sha256')
  }
  expect(await shown(fuzz({ name: 'helper threads', corpus, take, share: 1 }))).toBe('fine')
})
