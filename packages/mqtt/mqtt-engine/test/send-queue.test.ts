/** The kernel shows the progress of a full socket long before the socket has room. */
import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'
import { PassThrough } from 'node:stream'
import { setTimeout as sleep } from 'node:timers/promises'
import { expect, test } from '@jest/globals'
import { until } from '@base-kv/test-kit'
import { watchSendQueue } from '../src/send-queue.ts'

const SAMPLE_MS = 10
const onLinux = process.platform === 'linux' ? test : test.skip

onLinux('a full socket makes progress while its peer reads, and only then (needs Linux)', async () => {
  const server = createServer().listen(0, '127.0.0.1')
  await once(server, 'listening')
  const reader = connect((server.address() as AddressInfo).port, '127.0.0.1').pause()
  const [writer] = (await once(server, 'connection')) as [Socket]
  let [progress, isWritten] = [0, false]
  writer.on('error', () => {}).write(Buffer.alloc(64 * 1024 * 1024), () => (isWritten = true))
  const timer = watchSendQueue(writer, 4 * SAMPLE_MS, () => progress++)
  try {
    for (let round = 0; round < 3; round++) {
      await until('the progress ends', async () => {
        const before = progress
        await sleep(10 * SAMPLE_MS)
        return before > 0 && progress === before
      })
      const before = progress
      await until('it goes on', () => (reader.read(), progress > before))
    }
    expect(isWritten).toBe(false)
  } finally {
    clearInterval(timer)
    reader.destroy()
    writer.destroy()
    server.close()
  }
})

test('a stream that is not a socket is not watched', () => {
  expect(watchSendQueue(new PassThrough(), 1, () => {})).toBeUndefined()
})
