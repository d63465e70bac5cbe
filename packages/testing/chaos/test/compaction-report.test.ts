import { expect, test } from '@jest/globals'
import { deepestCompactedLevel } from '../src/compaction/levels.ts'
import { type Coverage, coverageGaps } from '../src/compaction/report.ts'

const enough: Coverage = {
  puts: 1_600,
  deletes: 120,
  bytes: 100 * 2 ** 20,
  unknownWrites: 0,
  rejectedWrites: 0,
  reads: 600,
  replicaReads: 1_800,
  scans: 10,
  backups: 3,
  failedBackups: 1,
  moves: 8,
  checks: 13,
  kills: 2,
  levels: new Map(Object.entries({ n1: 2, n2: 3 })),
}

test('a run is inconclusive without a backup, a move, a check, a replica read or three levels on most nodes', () => {
  expect(coverageGaps(enough)).toEqual([])
  const levels = new Map(Object.entries({ n1: 1, n2: 2 }))
  expect(coverageGaps({ ...enough, backups: 0, moves: 0, checks: 0, replicaReads: 0, levels })).toEqual([
    'no backup completed',
    'no replica move completed',
    'no consistency check completed',
    'no replica was read during the run',
    'data compacted through fewer than three levels on n1',
  ])
  expect(coverageGaps({ ...enough, levels: new Map([...levels, ['n3', 2]]) })).toEqual([])
})

test('only finished compactions count toward the deepest level', () => {
  const flushed =
    'Level-0 table #5: 3374500 bytes OK\ncompacted to: files[ 0 1 5 0 0 0 0 ]\nCompacting 1@1 + 3@2 files\n'
  expect(deepestCompactedLevel(flushed)).toBe(0)
  expect(deepestCompactedLevel('Compacted 1@1 + 3@2 files => 9 bytes\nCompacted 4@0 + 1@1 files => 9 bytes')).toBe(2)
  expect(deepestCompactedLevel('Moved #12 to level-3 8415630 bytes OK: files[ 0 1 5 1 0 0 0 ]')).toBe(3)
})
