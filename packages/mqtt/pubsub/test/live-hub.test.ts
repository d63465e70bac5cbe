import { expect, test } from '@jest/globals'
import { limits, silentLog as log } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import type { BidiStream, CallContext } from '@base-kv/rpc'
import { until } from '@base-kv/test-kit'
import { LiveHub } from '../src/index.ts'

/** A subscriber that reads only when the test asks it to. */
function join(hub: LiveHub) {
  const events: v1.LiveEvent[] = []
  let isReading = true
  let read = Promise.withResolvers<void>()
  const stream = {
    write(bytes: Uint8Array) {
      events.push(v1.LiveEvent.decode(bytes))
      return isReading
    },
    drained: () => read.promise,
  } as unknown as BidiStream
  hub.service.bidi!['/basekv.v1.Live/Join']!({ get: () => undefined, onCancel() {} } as unknown as CallContext, stream)
  return {
    ask: (request: v1.LiveRequest.$Properties) =>
      stream.onMessage(Buffer.from(v1.LiveRequest.encode(request).finish())),
    received: () => events.flatMap(({ messages }) => messages.map(({ number }) => number)),
    missed: () => events.map(({ missed }) => missed).filter((count) => count > 0),
    events,
    stop() {
      isReading = false
      read = Promise.withResolvers<void>()
    },
    goOn() {
      isReading = true
      read.resolve()
    },
  }
}

test('a slow subscriber is notified of dropped messages after draining, and delivery resumes', async () => {
  const hub = new LiveHub({ filtersMax: 10 }, { log, nodes: () => [] })
  const [reader, writer] = [join(hub), join(hub)]
  reader.ask({ listen: ['news'] })
  const payload = Buffer.alloc(limits.unreadBytesMax / 4)
  let number = 0
  const send = () => writer.ask({ messages: [{ topic: 'news', payload, number: ++number }] })

  reader.stop()
  for (let i = 0; i < 8; i++) {
    send()
    await until('the writer is answered', () => writer.events.at(-1)?.done === number)
  }
  expect([reader.received(), reader.missed(), hub.dropped]).toEqual([[1, 2, 3, 4], [], 4])
  reader.goOn()
  await until('it is told', () => reader.missed().length > 0)
  send()
  await until('it hears the next one', () => reader.received().length === 5)
  expect([reader.received().at(-1), reader.missed()]).toEqual([9, [4]])

  // All in one tick, before anything is sent.
  for (let i = 0; i < 7; i++) send()
  await until('it is told again', () => reader.missed().length > 1)
  expect([reader.received().length, reader.missed()]).toEqual([9, [4, 3]])
})
