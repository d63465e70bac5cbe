/** The soak command works. One minute is too short to find a leak. */
import { execFile } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { afterAll, expect, test } from '@jest/globals'
import { isLinuxFor } from '@base-kv/test-kit'
import { findMemoryParent } from '../../packages/testing/bench/src/disk/memory-groups.ts'
import type { SoakResults } from '../../packages/testing/bench/src/soak/soak-suite.ts'

const LAUNCHER = fileURLToPath(new URL('../../scripts/launch.mjs', import.meta.url))
const folder = mkdtempSync(join(tmpdir(), 'base-kv-soak-test-'))
afterAll(() => rmSync(folder, { recursive: true }))

async function soak(...more: string[]): Promise<SoakResults> {
  const output = join(folder, 'soak.json')
  const args = [LAUNCHER, 'bench', '--suite', 'soak', '--seconds', '60', '--output', output, ...more]
  const ended = await new Promise((resolve) => {
    execFile(process.execPath, args, { timeout: 360_000 }, (error, stdout) => resolve({ error, stdout }))
  })
  expect(ended).toEqual({ error: null, stdout: expect.stringContaining('\nverdict: PASS') })
  return JSON.parse(readFileSync(output, 'utf8')) as SoakResults
}

const onLinux = isLinuxFor('the soak', '/proc') ? test : test.skip

onLinux(
  'a short soak kills two nodes and a broker, and measures every process and workload',
  async () => {
    const { kills, samples, compacted } = await soak()
    expect(kills.map(({ name }) => name)).toEqual(['n2', 'n3', expect.stringMatching(/^broker/)])
    expect(Object.keys(compacted.last!)).toEqual(['n1', 'n2', 'n3'])
    const usages = Object.values(samples.at(-1)!.processes)
    expect(usages.filter(({ memoryBytes, openFiles }) => memoryBytes > 0 && openFiles > 0)).toHaveLength(5)
    expect(usages.filter(({ diskBytes }) => diskBytes)).toHaveLength(3)
    expect(samples.some(({ liveBytes }) => liveBytes)).toBe(true)
    expect(samples.some(({ referenceMs }) => referenceMs > 0)).toBe(true)
    const names = ['keys', 'TTLs', 'watches', 'locks', 'transactions', 'messages', 'sessions']
    expect(names.filter((name) => samples.some(({ workloads }) => workloads[name]?.p50Ms))).toEqual(names)
  },
  380_000,
)

const parent = findMemoryParent(2 ** 29)
if ('reason' in parent) process.stderr.write(`skipped, the soak under a memory limit: ${parent.reason}\n`)
const testWithLimit = 'reason' in parent ? test.skip : test

testWithLimit(
  'under a memory limit, it also uses large data, builds a backlog and replaces a node',
  async () => {
    const { replacements, samples, compacted } = await soak('--memory-limit', '512', '--megabytes', '20')
    expect(replacements.map(({ name }) => name)).toEqual(['n3'])
    expect(Object.keys(compacted.last!)).toEqual(['n1', 'n2', 'n4'])
    expect(compacted.last!.n4).toBeGreaterThan(20e6)
    expect(samples.some(({ processes }) => processes.n4?.diskBytes)).toBe(true)
    for (const name of ['large data', 'documents'])
      expect(samples.some(({ workloads }) => workloads[name]?.p50Ms)).toBe(true)
    expect(Math.max(...samples.map(({ backlog = 0 }) => backlog))).toBeGreaterThan(100)
  },
  380_000,
)
