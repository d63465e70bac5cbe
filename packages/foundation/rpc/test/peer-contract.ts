/** The contract of peer transports. peer-network.test.ts and peer-memory.test.ts run it. */
import { afterEach, expect, test } from '@jest/globals'
import { KvError } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import { until } from '@base-kv/test-kit'
import type { PeerHandlers, PeerLink, PeerLinkOptions, PeerTiming } from '../src/index.ts'
import { advance, advanceUntil, useSimulatedTime } from './simulated-time.ts'
import { log } from './support.ts'

const fastTiming: Partial<PeerTiming> = {
  heartbeatMs: 100,
  // Tests of silence use `silenceTiming` and simulated time.
  silenceMs: 3_600_000,
  redialMinMs: 20,
  redialMaxMs: 100,
  refusedRetryMs: 100,
}

const silenceTiming: Partial<PeerTiming> = { ...fastTiming, silenceMs: 600 }

export interface PeerWorld {
  /** Serves at the fixed address `b`. Serving again after close is a restart. */
  serve(handlers: PeerHandlers, timing: Partial<PeerTiming>): Promise<{ close(): Promise<void> }>
  /** A link from `a` to `b`. */
  link(options: Omit<PeerLinkOptions, 'address'>): PeerLink
  /** Partitions a from b without closing any connection. */
  cut(): void
  heal(): void
  close(): Promise<void>
}

const range = Buffer.alloc(16, 7)
const frameOf = (content: string, bytes = content.length): Buffer =>
  Buffer.from(v1.RaftFrame.encode({ packed: Buffer.alloc(bytes, content) }).finish())

export function peerContract(makeWorld: () => Promise<PeerWorld>): void {
  const cleanups: (() => Promise<void> | void)[] = []
  afterEach(async () => {
    for (const clean of cleanups.splice(0).reverse()) await clean()
  })

  async function start(change: Partial<PeerHandlers> = {}, timing = fastTiming) {
    const world = await makeWorld()
    cleanups.push(() => world.close())
    const received: Buffer[] = []
    const senders: string[] = []
    const events: string[] = []
    const handlers: PeerHandlers = {
      hello: (request) => ({ hostId: 'host-b', node: `b for ${request.node}` }),
      onPacked(from, frame) {
        senders.push(from.hostId)
        received.push(frame)
      },
      onStream: () => () => {},
      onSlowLink() {},
      async *snapshot() {},
      ...change,
    }
    const serve = async () => {
      const server = await world.serve(handlers, timing)
      cleanups.push(() => server.close())
      return server
    }
    const link = world.link({
      log,
      hello: () => ({ hostId: 'host-a', node: 'a' }),
      onUp: (hello) => events.push(`up ${hello.node}`),
      onDown: () => events.push('down'),
      onGone() {},
      onRoundTrip() {},
      onRefused: (reason) => events.push(`refused ${reason}`),
      timing,
    })
    cleanups.push(() => link.close())
    return { world, link, received, senders, events, serve, handlers }
  }

  test('after Hello, frames arrive intact and in order, with their sender', async () => {
    const { link, received, senders, events, serve } = await start()
    expect(link.sendFrame(frameOf('x'))).toBe(false)
    await serve()
    await until(() => events.length > 0)
    expect(events).toEqual(['up b for a'])
    expect(link.hello?.hostId).toBe('host-b')
    const frames = Array.from({ length: 500 }, (_, i) => frameOf(`frame ${i}`))
    for (const frame of frames) expect(link.sendFrame(frame)).toBe(true)
    await until(() => received.length === 500)
    expect(received).toEqual(frames)
    expect(new Set(senders)).toEqual(new Set(['host-a']))
  })

  test('a packed frame that its handler refuses ends the stream, and the link reconnects', async () => {
    const { events, link, serve } = await start({
      onPacked() {
        throw new KvError('BadRequest', 'malformed')
      },
    })
    await serve()
    await until(() => events.length === 1)
    link.sendFrame(frameOf('x'))
    await until(() => events.length === 3)
    expect(events).toEqual(['up b for a', 'down', 'up b for a'])
  })

  test('an idle link stays up', async () => {
    useSimulatedTime()
    const { events, link, serve } = await start({}, silenceTiming)
    await serve()
    await advanceUntil(() => events.length > 0)
    await advance(1500)
    expect(events).toEqual(['up b for a'])
    expect(link.hello).toBeDefined()
  })

  test('a peer that dies is noticed without the silence timeout, and the link is up again after its restart', async () => {
    const { events, link, serve } = await start()
    const server = await serve()
    await until(() => events.length === 1)
    await server.close()
    await until(() => events.length === 2)
    expect(events[1]).toBe('down')
    expect(link.sendFrame(frameOf('x'))).toBe(false)
    await serve()
    await until(() => events.length === 3)
    expect(events[2]).toBe('up b for a')
  })

  test('a restart between Hello and the Raft stream does not leave the link with the old identity', async () => {
    let calls = 0
    const { events, link, serve } = await start({ hello: () => ({ hostId: calls++ === 0 ? 'old' : 'new', node: 'b' }) })
    await serve()
    await until(() => events.length === 1)
    expect(link.hello?.hostId).toBe('new')
  })

  test('a silent partition takes the link down, and healing brings it up', async () => {
    useSimulatedTime()
    const { world, events, link, serve, received } = await start({}, silenceTiming)
    await serve()
    await advanceUntil(() => events.length === 1)
    world.cut()
    // The silence timeout, plus one heartbeat interval until the next check.
    expect(await advanceUntil(() => events.length === 2)).toBeLessThanOrEqual(700)
    expect(events[1]).toBe('down')
    world.heal()
    await advanceUntil(() => events.length === 3)
    link.sendFrame(frameOf('x'))
    await advanceUntil(() => received.length === 1)
  })

  test('a rejection is reported once per reason, and retried', async () => {
    let refused = 'wrong cluster'
    let asked = 0
    const { events, link, serve } = await start({
      hello: () => {
        asked++
        return { refused, hostId: 'host-b', node: 'b' }
      },
    })
    await serve()
    await until(() => asked >= 3)
    expect(events).toEqual(['refused wrong cluster'])
    expect(link.sendFrame(frameOf('x'))).toBe(false)
    refused = ''
    await until(() => events.length === 2)
    expect(events[1]).toBe('up b')
  })

  test('a large frame arrives whole, and an oversized one is an error', async () => {
    const { events, link, received, serve } = await start()
    await serve()
    await until(() => events.length === 1)
    const frame = frameOf('large', 4 * 1024 * 1024)
    expect(link.sendFrame(frame)).toBe(true)
    await until(() => received.length === 1)
    expect(frame.equals(received[0]!)).toBe(true)
    expect(() => link.sendFrame(frameOf('x', 17 * 1024 * 1024))).toThrow('fit in no frame')
  })

  test('the queue for a stalled peer is bounded; further frames are dropped and sendFrame returns false', async () => {
    const { world, events, link, serve } = await start()
    await serve()
    await until(() => events.length === 1)
    world.cut()
    const frame = frameOf('x', 1024 * 1024)
    let sent = 0
    while (link.sendFrame(frame) && sent < 500) sent++
    expect(sent).toBeGreaterThan(60)
    expect(sent).toBeLessThan(100)
  })

  test('a snapshot is pulled chunk by chunk, at the pace of its reader', async () => {
    let made = 0
    const { events, link, serve } = await start({
      async *snapshot(request) {
        for (let i = 0; i < 200; i++) {
          made++
          yield {
            snapshot: i === 0 ? { index: request.indexMin, term: 3 } : null,
            pairs: Buffer.alloc(256 * 1024, i),
            last: i === 199,
          }
        }
      },
    })
    await serve()
    await until(() => events.length === 1)
    const chunks: v1.SnapshotChunk[] = []
    for await (const chunk of link.pullSnapshot({ range, indexMin: 42 })) {
      chunks.push(chunk)
      if (chunks.length !== 1) continue
      const seen = performance.now()
      await until(() => performance.now() - seen > 200)
      // 200 chunks are 50 MiB; the source ran ahead only by the flow-control windows.
      expect(made).toBeLessThan(60)
    }
    expect(chunks).toHaveLength(200)
    expect(chunks[0]!.snapshot!.index).toBe(42)
    expect(chunks[199]!.last).toBe(true)
    expect(Buffer.alloc(256 * 1024, 150).equals(chunks[150]!.pairs)).toBe(true)
  })

  test('a snapshot that its reader cancels stops at its source', async () => {
    let stopped = false
    const { events, link, serve } = await start({
      async *snapshot() {
        try {
          for (;;) yield { pairs: Buffer.alloc(64 * 1024) }
        } finally {
          stopped = true
        }
      },
    })
    await serve()
    await until(() => events.length === 1)
    for await (const chunk of link.pullSnapshot({ range })) {
      expect(chunk.pairs).toHaveLength(64 * 1024)
      break
    }
    await until(() => stopped)
  })

  test('a snapshot that fails at its source fails at its reader with the same error', async () => {
    const { events, link, serve } = await start({
      async *snapshot() {
        yield { pairs: Buffer.alloc(0) }
        throw new Error('the disk is gone')
      },
    })
    await serve()
    await until(() => events.length === 1)
    const pull = async (): Promise<void> => {
      for await (const chunk of link.pullSnapshot({ range })) expect(chunk).toBeDefined()
    }
    await expect(pull()).rejects.toThrow('the disk is gone')
  })

  test('a closed link emits no more events', async () => {
    const { events, link, serve } = await start()
    const server = await serve()
    await until(() => events.length === 1)
    link.close()
    await server.close()
    expect(events).toEqual(['up b for a'])
    expect(link.sendFrame(frameOf('x'))).toBe(false)
  })
}
