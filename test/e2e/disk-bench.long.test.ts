/** The benchmark of data larger than memory works. The data of this run is too small to measure anything. */
import { execFile, spawnSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { afterAll, expect, test } from '@jest/globals'
import type { DiskResults } from '../../packages/testing/bench/src/disk/disk-suite.ts'
import { canLimitMemory } from '../harness/memory-cgroup.ts'

const LAUNCHER = fileURLToPath(new URL('../../scripts/launch.mjs', import.meta.url))
const folder = mkdtempSync(join(tmpdir(), 'base-kv-disk-bench-test-'))
afterAll(() => rmSync(folder, { recursive: true }))

const hasEtcd = spawnSync('etcd', ['--version']).status === 0
if (!hasEtcd) process.stderr.write('skipped, the disk benchmark of etcd: etcd is not installed\n')
const testWithLimits = canLimitMemory() ? test : test.skip

testWithLimits(
  'a tiny run measures each workload of each system',
  async () => {
    const output = join(folder, 'disk.json')
    const args = [
      LAUNCHER,
      'bench',
      ...'--suite disk --megabytes 13 --seconds 1 --rounds 1 --warm-up 1 --output'.split(' '),
      output,
    ]
    const ended = await new Promise((resolve) => {
      execFile(process.execPath, args, { timeout: 360_000 }, (error, stdout) => resolve({ error, stdout }))
    })
    expect(ended).toEqual({ error: null, stdout: expect.stringContaining('\nwarning: the data is less than 4 times') })

    const { systems } = JSON.parse(readFileSync(output, 'utf8')) as DiskResults
    expect(systems.map(({ role }) => role)).toEqual(hasEtcd ? ['ours', 'etcd'] : ['ours'])
    expect(systems[0]?.leveldb).toBe('patched')
    for (const { rounds, fill, outOfMemoryKills, exit } of systems) {
      expect({ outOfMemoryKills, exit }).toEqual({ outOfMemoryKills: 0, exit: undefined })
      expect(fill?.diskBytes).toBeGreaterThan(13e6)
      expect(rounds.map(({ workload }) => workload)).toEqual(['Gets', 'Half gets, half puts', 'Read-modify-write'])
      for (const round of rounds) {
        expect(round).toMatchObject({ failedCalls: 0, elections: 0, readBytes: expect.any(Number) })
        expect(Math.min(round.perSecond, round.bystanderMaxMs)).toBeGreaterThan(0)
      }
    }
  },
  380_000,
)
