import { KvError, limits, silentLog } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import { VirtualTime, until } from '@base-kv/test-kit'
import { describe, expect, test } from '@jest/globals'
import { connect } from 'node:net'
import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { type SnapshotClient, openClient } from '../src/internal.ts'
import { realDeps } from '../src/options.ts'
import { answer, type SeenOp } from './fake-cluster.ts'
import {
  advanceThrough,
  closing,
  collect,
  errorFrom,
  open,
  openCluster,
  openOnVirtualTime,
  startCluster,
  startStrange,
  textOf,
} from './opened.ts'

describe('failures and their outcomes', () => {
  test('nothing listens: an error that says where and what to do, well before the deadline', async () => {
    const cluster = await startCluster(1)
    await cluster.nodes[0]!.kill()
    const client = open({ endpoints: cluster.endpoints, unreachablePatienceMs: 100, timeoutMs: 30_000 })
    const error = await errorFrom(client.put('k', 'v'))
    expect(error).toMatchObject({ code: 'Unreachable', applied: 'no' })
    expect(error.message).toContain(cluster.endpoints[0])
    expect(error.hint).toContain('base-kv cluster up')
    expect(await errorFrom(collect(client.scan()))).toMatchObject({ code: 'Unreachable' })
    expect(await errorFrom(client.describe())).toMatchObject({ code: 'Unreachable' })
  })

  test('a cluster that returns within unreachablePatienceMs causes no error', async () => {
    const cluster = await startCluster(1)
    const client = open({ endpoints: cluster.endpoints, unreachablePatienceMs: 60_000, timeoutMs: 60_000 })
    await client.put('k', '1')
    await cluster.nodes[0]!.kill()
    const value = client.get('k')
    await cluster.nodes[0]!.revive()
    expect(textOf(await value)).toBe('1')
    await client.put('k', '2')
  })

  test('a process that stalls while it connects does not take the cluster for unreachable', async () => {
    const { client } = await openCluster(1)
    const put = client.put('k', 'v')
    await new Promise(setImmediate)
    // Blocks the event loop for longer than connectTimeoutMs and unreachablePatienceMs.
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 2_100)
    await put
    expect(await client.get('k')).toHaveLength(1)
  })

  test('one endpoint of three is dead, one is silent: the third serves', async () => {
    const silent = await startStrange(() => {})
    const cluster = await startCluster(2)
    await cluster.nodes[0]!.kill()
    cluster.moveLeader(1)
    const client = open({ endpoints: [silent, ...cluster.endpoints], timeoutMs: 60_000 })
    await client.put('k', 'v')
    expect(cluster.applied).toEqual(['v'])
  })

  test('after an idle period, a dead leader does not prevent failover', async () => {
    const cluster = await startCluster(2)
    const time = new VirtualTime()
    let lost = 0
    const log = { ...silentLog, debug: (what: string) => void (what === 'node lost' && lost++) }
    const client = openClient({ endpoints: cluster.endpoints, log }, { ...realDeps, clock: time, timers: time })
    closing.push(() => client.close())
    await client.put('k', '1')
    for (const node of cluster.nodes) await node.kill()
    await until(() => lost === 2)
    cluster.moveLeader(1)
    await cluster.nodes[1]!.revive()
    time.advance(60_000)
    await client.put('k', '2')
    expect(cluster.applied).toEqual(['1', '2'])
  })

  test.each([
    ['accepts and says nothing', () => {}],
    ['talks garbage', (socket: import('node:net').Socket) => void socket.write('HTTP/1.1 400 Bad Request\r\n\r\n')],
    ['hangs up', (socket: import('node:net').Socket) => void socket.destroy()],
    ['wants TLS', (socket: import('node:net').Socket) => void socket.end(Buffer.from([21, 3, 3, 0, 2, 2, 40]))],
  ])('the peer is not a node: it %s', async (_, answerTo) => {
    const address = await startStrange(answerTo)
    const client = open({ endpoints: [address], connectTimeoutMs: 100, unreachablePatienceMs: 50, timeoutMs: 10_000 })
    expect(await errorFrom(client.put('k', 'v'))).toMatchObject({ code: 'Unreachable', applied: 'no' })
  })

  test('a write that is sent and not answered in time is unknown; a read is late', async () => {
    const cluster = await startCluster(1)
    const { client, time } = openOnVirtualTime({ endpoints: cluster.endpoints })
    cluster.fate = () => ({ kind: 'silence', applied: true })
    const errors = Promise.all([
      errorFrom(client.put('k', 'v', { timeoutMs: 80 })),
      errorFrom(client.compareAndSet('c', { expect: null, value: 'v' }, { timeoutMs: 80 })),
      errorFrom(client.delete('d', { timeoutMs: 80 })),
      errorFrom(client.get('k', { timeoutMs: 80 })),
    ])
    await until(() => cluster.nodes[0]!.ops === 4)
    time.advance(100)
    expect((await errors).map(({ code }) => code)).toEqual([
      'OutcomeUnknown',
      'OutcomeUnknown',
      'OutcomeUnknown',
      'DeadlineExceeded',
    ])
  })

  test('a write that is rejected until its deadline reports the last reason and is not applied', async () => {
    const leftMs: number[] = []
    const cluster = await startCluster(1, (made) => {
      made.fate = ({ kind, timeoutMs }) => {
        if (kind === 'get') return answer
        leftMs.push(timeoutMs)
        return { kind: 'refuse', code: v1.ReplyCode.TRY_LATER }
      }
    })
    const { client, time } = openOnVirtualTime({ endpoints: cluster.endpoints })
    const error = await advanceThrough(errorFrom(client.put('k', 'v', { timeoutMs: 600 })), client, time)
    expect(error).toMatchObject({ code: 'TryLater', applied: 'no', hint: 'wait' })
    expect(error.message).toContain('refused on purpose')
    // No attempt starts so late that its answer could miss the deadline.
    expect(leftMs.length).toBeGreaterThan(2)
    expect(Math.min(...leftMs)).toBeGreaterThan(50)
    cluster.fate = () => ({ kind: 'refuse', code: v1.ReplyCode.NO_SPACE })
    const ops = cluster.nodes[0]!.ops
    expect(await errorFrom(client.put('k', 'v'))).toMatchObject({ code: 'NoSpace', applied: 'no' })
    expect(cluster.nodes[0]!.ops).toBe(ops + 1)
  })

  test('a retry whose timer fires shortly before the deadline is not sent', async () => {
    const cluster = await startCluster(1)
    cluster.fate = () => {
      cluster.fate = () => answer
      return { kind: 'refuse', code: v1.ReplyCode.TRY_LATER }
    }
    const time = new VirtualTime()
    let stalledMs = 0
    const clock = { wallMs: () => time.wallMs(), monotonicMs: () => time.monotonicMs() + stalledMs }
    const client = openClient({ endpoints: cluster.endpoints }, { ...realDeps, clock, timers: time })
    closing.push(() => client.close())
    const error = errorFrom(client.put('k', 'v', { timeoutMs: 1_000 }))
    await until(() => cluster.nodes[0]!.ops > 0)
    // Its response arrives after the rejection.
    await client.get('k')
    stalledMs = 910
    time.advance(50)
    await client.get('k')
    time.advance(1_000)
    expect(await error).toMatchObject({ code: 'TryLater' })
    expect(cluster.applied).toEqual([])
  })

  test.each([
    [30_000, 'done'],
    [700, 'TryLater'],
  ])('a management call that is rejected with %i ms left ends as %s', async (leftMs, outcome) => {
    const cluster = await startCluster(2)
    let skippedMs = 0
    cluster.rejectsTransfer = () => {
      cluster.rejectsTransfer = () => false
      skippedMs = 60_000 - leftMs
      return true
    }
    // Without jitter, the back-off is 500 ms.
    const random = { below: () => 0 }
    // The clock runs only if the client must wait for the back-off.
    const clock = { ...realDeps.clock, monotonicMs: () => skippedMs + (outcome === 'done' ? performance.now() : 0) }
    const client = openClient({ endpoints: cluster.endpoints }, { ...realDeps, clock, random })
    closing.push(() => client.close())
    const ended = client.transfer({ rangeId: '1_1', to: 'n2', timeoutMs: 60_000 }).then(
      () => 'done',
      ({ code }: KvError) => code,
    )
    expect(await ended).toBe(outcome)
  })

  test('a short timeout is sent to the node', async () => {
    const cluster = await startCluster(1)
    const told = new Map<string, number>()
    cluster.fate = ({ key, timeoutMs }) => {
      told.set(key, timeoutMs)
      return answer
    }
    const { client } = openOnVirtualTime({ endpoints: cluster.endpoints })
    await client.put('patient', 'v')
    await client.put('hasty', 'v', { timeoutMs: 1_000 })
    expect(told.get('patient')).toBe(0)
    expect(told.get('hasty')).toBe(1_000)
  })

  test('a permanent refusal by every node is reported as such, not as Unreachable', async () => {
    const cluster = await startCluster(2)
    cluster.refusal = new KvError('NotFound', 'this node hosts no store nope', {
      hint: 'stores here: kv.store',
      reason: 'serviceNotHosted',
    })
    const calls = [(client: SnapshotClient) => client.put('k', 'v'), (client: SnapshotClient) => client.describe()]
    for (const call of calls) {
      const error = await errorFrom(call(open({ endpoints: cluster.endpoints, storeName: 'nope' })))
      expect(error).toMatchObject({ code: 'NotFound', hint: 'stores here: kv.store' })
      expect(error.message).toMatch(/^this node hosts no store nope \(127/)
    }
  })

  test('an answer after the deadline harms nothing', async () => {
    let release = (): void => {}
    const after = new Promise<void>((resolve) => (release = resolve))
    const cluster = await startCluster(1, (made) => {
      made.fate = ({ key }) => (key === 'slow' ? { kind: 'answerLater', after } : answer)
    })
    const { client, time } = openOnVirtualTime({ endpoints: cluster.endpoints })
    const error = await advanceThrough(errorFrom(client.put('slow', 'v', { timeoutMs: 30 })), client, time)
    expect(error).toMatchObject({ code: 'OutcomeUnknown' })
    release()
    await client.put('k', 'w')
    expect(textOf(await client.get('slow'))).toBe('v')
  })

  test('a stream that breaks in the middle of a frame: each operation is applied, and none twice', async () => {
    let isBroken = false
    const { cluster, client } = await openCluster(1, (made) => {
      made.fate = ({ key }) => {
        if (key !== 'k3' || isBroken) return answer
        isBroken = true
        return { kind: 'applyAndBreak' }
      }
    })
    await client.put('first', '0')
    const settled = await Promise.allSettled([
      ...Array.from({ length: 6 }, (_, i) => client.put(`k${i}`, `v${i}`)),
      client.get('first'),
    ])
    const ends = settled.map((end) => (end.status === 'rejected' ? (end.reason as KvError).code : 'ok'))
    expect(ends).toEqual(Array(7).fill('ok'))
    expect(cluster.applied).toEqual(['0', 'v0', 'v1', 'v2', 'v3', 'v4', 'v5'])
  })

  test('operations that a gracefully stopping node did not answer are not applied, and are rerouted', async () => {
    const cluster = await startCluster(2, (made) => {
      made.fate = ({ node }) => (node.index === 0 ? { kind: 'silence', applied: false } : answer)
    })
    const ends: (() => void)[] = []
    const client = openClient(
      { endpoints: cluster.endpoints },
      {
        ...realDeps,
        openChannel(address, options) {
          const channel = realDeps.openChannel(address, options)
          if (address !== cluster.endpoints[0]) return channel
          return {
            address,
            unary: (...call) => channel.unary(...call),
            serverStream: (...call) => channel.serverStream(...call),
            bidi(path, events, call) {
              ends.push(() => events.onEnd(undefined))
              return channel.bidi(path, events, call)
            },
            close: () => channel.close(),
          }
        },
      },
    )
    closing.push(() => client.close())
    // Silence at the first node: reads arrive there once it is known to lead.
    await until(() => {
      client.get('first', { timeoutMs: 50 }).catch(() => {})
      return cluster.nodes[0]!.ops > 0
    })
    const writes = Promise.all([client.put('a', '1'), client.compareAndSet('b', { expect: null, value: '2' })])
    const before = cluster.nodes[0]!.ops
    await until(() => cluster.nodes[0]!.ops >= before + 2)
    cluster.moveLeader(1)
    for (const end of ends) end()
    expect(await writes).toEqual([{}, { succeeded: true }])
    expect(cluster.applied).toEqual(['1', '2'])
  })

  test('a write whose outcome is unknown is retried under the same request ID, and gets its original result', async () => {
    const seen: SeenOp[] = []
    const { cluster, client } = await openCluster(1, (made) => {
      made.position = 7
      made.fate = (op) => {
        seen.push(op)
        // A newer position must not change a write that may have been applied.
        made.position = 100
        return op.retry ? answer : { kind: 'applyAndSayUnknown' }
      }
    })
    await client.put('k', 'v')
    await client.delete('d')
    expect(await client.compareAndSet('c', { expect: null, value: 'c' })).toEqual({ succeeded: true })
    await client.batch([{ put: { key: 'b', value: 'b' } }])
    expect(cluster.applied).toEqual(['v', 'c', 'b'])
    const told = (retry: boolean) => seen.filter((op) => op.retry === retry).map(({ sequence }) => sequence)
    expect(told(false)).toEqual([1, 2, 3, 4])
    expect(told(true)).toEqual([1, 2, 3, 4])
    expect(seen.slice(0, 2).map((op) => op.seen)).toEqual([7, 7])
    const clients = new Set(seen.map((op) => op.client))
    expect(clients.size).toBe(1)
    expect([...clients][0]).toMatch(/^[0-9a-f]{32}$/)
    const other = open({ endpoints: cluster.endpoints })
    await other.put('k', 'w')
    expect(seen.at(-1)!.client).not.toBe(seen[0]!.client)
    expect(cluster.applied).toEqual(['v', 'c', 'b', 'w'])
  })

  test('a rejected deduplication position is replaced, and the write is retried', async () => {
    const seen: number[] = []
    const { cluster, client } = await openCluster(1, (made) => {
      made.fate = (op) => {
        seen.push(op.seen)
        return op.seen === 500 ? answer : { kind: 'correct', code: v1.ReplyCode.TRY_LATER, position: 500 }
      }
    })
    await client.put('k', 'v')
    await client.put('k', 'w')
    expect(seen).toEqual([0, 500, 500])
    expect(cluster.applied).toEqual(['v', 'w'])
  })

  test('a write outside the deduplication window fails at once with an unknown outcome', async () => {
    let attempts = 0
    const cluster = await startCluster(1, (made) => {
      made.fate = () =>
        attempts++ === 0
          ? { kind: 'sayUnknown' }
          : { kind: 'correct', code: v1.ReplyCode.OUTCOME_UNKNOWN, position: 500 }
    })
    const client = open({ endpoints: cluster.endpoints, timeoutMs: 30_000 })
    expect(await errorFrom(client.put('k', 'v'))).toMatchObject({ code: 'OutcomeUnknown' })
    expect(attempts).toBe(2)
  })

  test('an unanswered write is retried before its deadline', async () => {
    let attempts = 0
    const cluster = await startCluster(1, (made) => {
      made.fate = ({ kind, retry }) => {
        if (kind === 'get') return answer
        attempts++
        return retry ? answer : { kind: 'silence', applied: true }
      }
    })
    const { client, time } = openOnVirtualTime({ endpoints: cluster.endpoints, timeoutMs: 1_000, attemptTimeoutMs: 50 })
    await advanceThrough(client.put('k', 'v'), client, time)
    expect(attempts).toBe(2)
    expect(cluster.applied).toEqual(['v'])
  })

  test('each attempt has its own timeout, so a late rejection is still definite', async () => {
    const refusals: (() => void)[] = []
    const cluster = await startCluster(1, (made) => {
      made.fate = ({ kind }) =>
        kind === 'get' ? answer : { kind: 'refuseLater', after: new Promise((refuse) => refusals.push(refuse)) }
    })
    const { client, time } = openOnVirtualTime({
      endpoints: cluster.endpoints,
      timeoutMs: 5_000,
      attemptTimeoutMs: 4_000,
    })
    const error = errorFrom(client.put('k', 'v'))
    for (const [at, passMs] of [3_200, 1_400].entries()) {
      await until(() => refusals.length > at)
      time.advance(passMs)
      refusals[at]!()
      // Its response arrives after the rejection.
      await client.get('k')
      // The longest pause between two attempts.
      time.advance(300)
    }
    expect(await error).toMatchObject({ code: 'TryLater', applied: 'no' })
    expect(refusals).toHaveLength(2)
  })

  test('writes that a node does not read are not kept beyond their deadline', async () => {
    const cluster = await startCluster(1)
    let isStuck = false
    const client = openClient(
      { endpoints: cluster.endpoints },
      {
        ...realDeps,
        openChannel(address, options) {
          const channel = realDeps.openChannel(address, options)
          const begin = channel.bidi.bind(channel)
          const bidi: typeof begin = (...call) => {
            const stream = begin(...call)
            const write = stream.write.bind(stream)
            return Object.assign(stream, { write: (frame: Uint8Array) => !isStuck && write(frame) })
          }
          return Object.assign(channel, { bidi })
        },
      },
    )
    closing.push(() => client.close())
    await client.get('k')
    isStuck = true
    setFlagsFromString('--expose-gc')
    const collectGarbage = runInNewContext('gc') as () => void
    const heldBytes = (): number => {
      // The buffers that one collection finds are freed in the background, at the latest when the next one starts.
      collectGarbage()
      collectGarbage()
      return process.memoryUsage().arrayBuffers
    }
    const before = heldBytes()
    const value = Buffer.alloc(limits.valueBytesMax)
    const writes = Array.from({ length: 16 }, (_, i) => errorFrom(client.put(`k${i}`, value, { timeoutMs: 50 })))
    // Earlier tests may free buffers at any time, so the writes need not raise the total by their full size.
    const whileWaiting = heldBytes()
    await Promise.all(writes)
    await until(() => heldBytes() < whileWaiting - 12 * limits.valueBytesMax)
    await until(() => heldBytes() < before + 4 * limits.valueBytesMax)
  })

  test('a rejection after an unknown attempt leaves the outcome unknown', async () => {
    let attempts = 0
    const { cluster, client } = await openCluster(1, (made) => {
      made.fate = () =>
        attempts++ === 0 ? { kind: 'applyAndSayUnknown' } : { kind: 'refuse', code: v1.ReplyCode.NO_SPACE }
    })
    const error = await errorFrom(client.put('k', 'v'))
    expect(error).toMatchObject({ code: 'OutcomeUnknown' })
    expect(cluster.applied).toEqual(['v'])
  })

  test('a connection that goes silent without breaking is given up', async () => {
    const cluster = await startCluster(1)
    let isFrozen = false
    let frozen = 0
    const target = cluster.endpoints[0]!.split(':')
    const address = await startStrange((socket) => {
      const onward = connect(Number(target[1]), target[0])
      closing.push(() => void onward.destroy())
      onward.on('error', () => {})
      // Frozen: what this connection brings goes nowhere; a later one works.
      const mine = { frozen: false }
      socket.on('data', (chunk) => {
        mine.frozen ||= isFrozen
        if (mine.frozen) frozen++
        else onward.write(chunk)
      })
      onward.on('data', (chunk) => mine.frozen || socket.write(chunk))
    })
    cluster.nodes[0]!.advertised = address
    const client = open({ endpoints: [address], stuckMs: 200, timeoutMs: 20_000 })
    await client.put('k', 'v')
    isFrozen = true
    const sent = client.put('k', 'w')
    const read = client.get('k')
    await until(() => frozen > 0)
    isFrozen = false
    await sent
    expect(cluster.applied).toEqual(['v', 'w'])
    expect(['v', 'w']).toContain(textOf(await read))
  })

  test('a scan resumes after the last key when its stream breaks', async () => {
    const cluster = await startCluster(2)
    for (let i = 10; i < 40; i++) cluster.map.set(`k${i}`, Buffer.from(`v${i}`))
    cluster.nodes[0]!.pagesBeforeBreak = 4
    const client = open({ endpoints: cluster.endpoints })
    const all = Array.from({ length: 30 }, (_, i) => [`k${i + 10}`, `v${i + 10}`])
    const scan = async (reverse: boolean) =>
      (await collect(client.scan({ reverse }))).map(({ key, value }) => [textOf(key), textOf(value)])
    expect(await scan(false)).toEqual(all)
    cluster.nodes[0]!.pagesBeforeBreak = 4
    expect(await scan(true)).toEqual(all.toReversed())
  })

  test('a scan that breaks at its limit returns no more keys', async () => {
    const cluster = await startCluster(1)
    const keys = Array.from({ length: 700 }, (_, i) => `k${100 + i}`)
    for (const key of keys) cluster.map.set(key, Buffer.from('v'))
    cluster.nodes[0]!.pagesBeforeBreak = 200
    const client = open({ endpoints: cluster.endpoints })
    const items = await collect(client.scan({ limit: 600 }))
    expect(items.map(({ key }) => textOf(key))).toEqual(keys.slice(0, 600))
  })
})
