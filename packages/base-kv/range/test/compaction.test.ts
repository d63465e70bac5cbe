import { describe, expect, test } from '@jest/globals'
import { limits, logIndex, rangeId } from '@base-kv/base'
import type { Progress, RaftStatus } from '@base-kv/raft'
import { compactLog } from '../src/index.ts'
import { compactionIndex, defaultCompactionOptions, type LogShape } from '../src/log/compaction.ts'

const options = { ...defaultCompactionOptions, logEntriesSoft: 100, logBytesSoft: 1_000, patienceMs: 10_000 }

/** A log from 1 to 1,000, all of it applied and flushed. */
const log = (shape: Partial<Omit<LogShape, 'status'>> = {}, progress: readonly Partial<Progress>[] = []): LogShape => ({
  status: { role: 'leader', snapshotIndex: logIndex(0), lastIndex: logIndex(1_000), progress } as unknown as RaftStatus,
  bytes: 2_000,
  flushed: logIndex(1_000),
  pulledIndex: null,
  sentIndex: null,
  ...shape,
})
const cut = (shape: LogShape, over = options) => compactionIndex(over, shape)
const follower = (match: number, silentMs = 0, state = 'replicate') =>
  ({ match: logIndex(match), silentMs, state }) as Partial<Progress>

describe('the log of a range', () => {
  test('stays while it is short', () => {
    expect(cut(log({ bytes: 999 }), { ...options, logEntriesSoft: 1_001 })).toBeNull()
  })

  test('loses its older half when it has many bytes or many entries', () => {
    expect(cut(log(), { ...options, logEntriesSoft: 1_001 })).toBe(500)
    expect(cut(log({ bytes: 999 }))).toBe(500)
  })

  test('is shorter where a store has many', () => {
    const isCut = (mebibytes: number, ranges: number): boolean => {
      let cuts = 0
      const { status } = log()
      const raft = { lastIndex: 1_000, status: () => status, compact: (index: number) => ({ index }) }
      const logs = {
        count: ranges,
        bytes: () => mebibytes * 1024 * 1024,
        snapshot: () => ({ index: 0 }),
        compact: () => void cuts++,
      }
      const storage = { log: logs, data: { flushedApplied: () => 1_000 } }
      const of = { raft, storage, nowMs: 0, pulledIndex: null, sentIndex: null }
      compactLog(rangeId(1n, 1n), defaultCompactionOptions, of as unknown as Parameters<typeof compactLog>[2])
      return cuts > 0
    }
    expect([isCut(7, 1), isCut(8, 1)]).toEqual([false, true])
    expect([isCut(3, 4), isCut(4, 4)]).toEqual([false, true])
    // Never so short that it would be compacted repeatedly.
    expect([isCut(0.9, 10_000), isCut(1, 10_000)]).toEqual([false, true])
  })

  test('is compacted only up to the flushed index', () => {
    expect(cut(log({ flushed: logIndex(40) }))).toBe(40)
    expect(cut(log({ flushed: logIndex(0) }))).toBeNull()
  })

  test('waits for a follower that catches up, not for one that is silent for long or needs a snapshot anyway', () => {
    expect(cut(log({}, [follower(1_000), follower(70)]))).toBe(70)
    expect(cut(log({}, [follower(70, 10_000)]))).toBe(500)
    expect(cut(log({}, [follower(0, 0, 'snapshot')]))).toBe(500)
  })

  test('of a follower is compacted no further than that of its leader', () => {
    const of = (leaderLogStart: number, bytes = 2_000) => {
      const shape = log({ bytes })
      return {
        ...shape,
        status: { ...shape.status, role: 'follower' as const, leaderLogStart: logIndex(leaderLogStart) },
      }
    }
    expect(cut(of(0))).toBeNull()
    expect(cut(of(71))).toBe(70)
    expect(cut(of(900))).toBe(500)
    expect(cut(of(71, limits.logBytesMax))).toBe(500)
  })

  test('waits for no follower once it is very long', () => {
    expect(cut(log({ bytes: limits.logBytesMax }, [follower(70)]))).toBe(500)
  })

  test('of a large range may grow to the size of its data', () => {
    const dataBytes = 8 * 2 ** 30
    expect(cut(log({ bytes: dataBytes - 1, dataBytes }, [follower(70)]))).toBe(70)
    expect(cut(log({ bytes: dataBytes, dataBytes }, [follower(70)]))).toBe(500)
  })

  test('keeps what follows a snapshot that is being sent or installed', () => {
    expect(cut(log({ pulledIndex: logIndex(30) }))).toBe(30)
    expect(cut(log({ sentIndex: logIndex(30) }, [follower(0, 0, 'snapshot')]))).toBe(30)
    expect(cut(log({ sentIndex: logIndex(30) }, [follower(1_000)]))).toBe(500)
  })
})
