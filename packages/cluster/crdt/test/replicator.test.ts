import { describe, expect, test } from '@jest/globals'
import { hostId } from '@base-kv/base'
import { HybridClock } from '@base-kv/hlc'
import { seededRandom } from '@base-kv/test-kit'
import * as fc from 'fast-check'
import { defaultReplicatorOptions, Replicator } from '../src/index.ts'
import { encodeMessage } from '../src/wire.ts'
import { Cluster } from './cluster.ts'

const bytes = (text: string) => new TextEncoder().encode(text)

describe('replicas converge', () => {
  test('within a second on 16 of them', () => {
    const cluster = new Cluster({ count: 16, seed: 1 })
    cluster.run(3_000)
    for (const { replicator } of cluster.replicas) replicator.write('store', bytes('x'))
    cluster.run(1_000)
    expect(cluster.seen(cluster.replicas[0]!)).toHaveLength(16)
    expect(cluster.equal()).toBe(true)
  })

  test('under loss, repetition and reordering, with clocks hours apart, from any operations', async () => {
    const operation = fc.record({
      by: fc.nat(3),
      key: fc.constantFrom('a', 'b', 'c'),
      value: fc.option(fc.uint8Array({ minLength: 1, maxLength: 3 })),
      register: fc.boolean(),
      pauseMs: fc.constantFrom(0, 50, 500),
    })
    await fc.assert(
      fc.property(fc.array(operation, { maxLength: 25 }), fc.nat(), (operations, seed) => {
        const cluster = new Cluster({ count: 4, seed, skewMs: [0, 3_600_000, -7_200_000, 20 * 3_600_000] })
        cluster.lossPercent = 30
        for (const { by, key, value, register, pauseMs } of operations) {
          const { replicator } = cluster.replicas[by]!
          if (register) replicator.writeRegister(key, value ?? new Uint8Array())
          else replicator.write(key, value)
          cluster.run(pauseMs)
        }
        cluster.lossPercent = 0
        cluster.run(120_000)
        expect(cluster.equal()).toBe(true)
        const last = new Map<string, string>()
        for (const { by, key, value, register } of operations) {
          if (!register) last.set(`h${by + 1} ${key}`, value === null ? '' : `h${by + 1} ${key} ${[...value]}`)
        }
        const entries = cluster.seen(cluster.replicas[0]!).filter((line) => !line.startsWith('register'))
        expect(entries).toEqual([...last.values()].filter((line) => line !== '').sort())
      }),
      { numRuns: 25 },
    )
  })

  test('a store of 5,000 ranges reaches every replica, including a late joiner', () => {
    const cluster = new Cluster({ count: 4, seed: 3 })
    cluster.replicas[3]!.replicator.setPeers([])
    const [first] = cluster.replicas
    for (let i = 0; i < 5_000; i++) first!.replicator.write(`range/${i}`, new Uint8Array(300).fill(i))
    cluster.run(2_000)
    expect(cluster.replicas[1]!.replicator.maps.get(first!.host)?.size).toBe(5_000)
    cluster.replicas[3]!.replicator.setPeers([cluster.replicas[1]!.host])
    cluster.run(1_000)
    expect(cluster.replicas[3]!.replicator.maps.get(first!.host)?.size).toBe(5_000)
    expect(cluster.equal()).toBe(true)
  })

  test('a peer known to have a change is not sent it again', () => {
    const cluster = new Cluster({ count: 4, seed: 4 })
    cluster.run(5_000)
    const before = cluster.messages
    for (let i = 0; i < 20; i++) {
      cluster.replicas[i % 4]!.replicator.write('store', bytes(`${i}`))
      cluster.run(1_000)
    }
    expect(cluster.equal()).toBe(true)
    // Three peers need the write, and its owner pushes it twice in case of loss.
    expect((cluster.messages - before) / 20).toBeLessThan(13)
  })

  test('idle replicas send few messages', () => {
    const cluster = new Cluster({ count: 8, seed: 4 })
    for (const { replicator } of cluster.replicas) replicator.write('store', bytes('x'))
    cluster.run(5_000)
    const before = cluster.messages
    cluster.run(60_000)
    expect(cluster.messages - before).toBeLessThan(8 * 10)
  })
})

describe('departed owners', () => {
  test('their entries are dropped, and return only if the owner turns out to be alive', () => {
    const cluster = new Cluster({ count: 4, seed: 5 })
    const [a, b, c, owner] = cluster.replicas
    owner!.replicator.write('store', bytes('x'))
    cluster.run(2_000)
    for (const replica of [a!, b!]) {
      replica.gone.add(owner!.host)
      replica.replicator.drop(owner!.host)
    }
    cluster.run(60_000)
    expect(cluster.seen(a!)).toEqual([])
    expect(cluster.seen(c!)).toHaveLength(1)
    for (const replica of [a!, b!]) replica.gone.clear()
    cluster.run(60_000)
    expect(cluster.equal()).toBe(true)
    expect(cluster.seen(a!)).toHaveLength(1)
  })
})

describe('registers', () => {
  test('a write that has seen the latest value wins over a clock that is hours ahead', () => {
    const cluster = new Cluster({ count: 2, seed: 6, skewMs: [5 * 3_600_000, 0] })
    const [ahead, other] = cluster.replicas
    ahead!.replicator.writeRegister('rule', bytes('old'))
    cluster.run(2_000)
    other!.replicator.writeRegister('rule', bytes('new'))
    cluster.run(2_000)
    expect(ahead!.replicator.registers.get('rule')!.value).toEqual(bytes('new'))
  })

  test('a value loaded from disk neither overrides a later write nor revives a cleared register', () => {
    const cluster = new Cluster({ count: 3, seed: 7 })
    const [a, b, c] = cluster.replicas
    c!.replicator.setPeers([])
    a!.replicator.writeRegister('rule', bytes('1'))
    const kept = a!.replicator.registers.get('rule')!
    a!.replicator.writeRegister('rule', new Uint8Array())
    cluster.run(2_000)
    c!.replicator.loadRegister('rule', kept)
    c!.replicator.setPeers([a!.host, b!.host])
    cluster.run(30_000)
    for (const { replicator } of cluster.replicas) expect(replicator.registers.get('rule')!.value).toHaveLength(0)
  })
})

describe('bad input', () => {
  test('an owner over 24 h ahead is reported and does not advance the local clock', () => {
    const wallMs = 1_700_000_000_000
    const clock = new HybridClock({}, { clock: { wallMs: () => wallMs, monotonicMs: () => 0 } })
    const replicator = new Replicator(
      { ...defaultReplicatorOptions, host: hostId('me') },
      { clock, random: seededRandom(1), accepts: () => true },
    )
    const to = BigInt(wallMs + 25 * 3_600_000) << 16n
    const part = { after: 0n, to, floor: 0n, entries: [['k', { stamp: to, value: bytes('x') }] as const] }
    const message = { kind: 'delta', parts: [[hostId('year-2100'), part]], registers: [], more: true } as const
    replicator.receive(hostId('peer'), encodeMessage(message))
    expect(replicator.maps.get(hostId('year-2100'))?.get('k')).toEqual(bytes('x'))
    expect(replicator.counts.tooFarAhead).toEqual(new Map([['year-2100', 1]]))
    expect(clock.now().ms).toBe(wallMs)
  })

  test('a host whose clock was briefly far ahead can still write entries and registers', () => {
    const cluster = new Cluster({ count: 2, seed: 3 })
    const [one, other] = cluster.replicas
    const received = () => Buffer.from(other!.replicator.maps.get(one!.host)?.get('role') ?? '').toString()
    for (const [role, ms] of [
      ['leader', 0],
      ['follower', 25 * 3_600_000],
      ['gone', 0],
    ] as const) {
      cluster.skewMs[0] = ms
      one!.replicator.write('role', bytes(role))
      cluster.run(5_000)
      expect(received()).toBe(role)
    }
    expect(one!.replicator.writeRegister('rule', bytes('1'))).toBeTruthy()
    cluster.run(5_000)
    expect(other!.replicator.registers.get('rule')?.value).toEqual(bytes('1'))
  })
})
