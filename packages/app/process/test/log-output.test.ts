import { PassThrough } from 'node:stream'
import { expect, test } from '@jest/globals'
import { until } from '@base-kv/test-kit'
import { lossy } from '../src/log-output.ts'

test('while the reader stalls, output is bounded; afterwards the dropped lines are counted', async () => {
  const pipe = new PassThrough()
  let [dropped, receivedBytes] = [0, 0]
  const output = lossy(pipe, (lines) => (dropped = lines))
  for (let i = 0; i < 5000; i++) output.write('x'.repeat(1000))
  pipe.on('data', (chunk: Buffer) => (receivedBytes += chunk.length))
  await until(() => dropped + receivedBytes / 1000 === 5000)
  expect(dropped).toBeGreaterThan(3000)
})
