/** What the foreground of `cluster up` reports about the processes in the cluster file. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, expect, test } from '@jest/globals'
import { until } from '@base-kv/test-kit'
import { writeCluster } from '../src/cluster/cluster-folder.ts'
import { portsOfNode } from '../src/cluster/ports.ts'
import { supervise } from '../src/cluster/supervise.ts'

const BASE_PORT = 20_000
let folder: string
afterEach(() => rmSync(folder, { recursive: true, force: true }))

test('a node that is listed before its process starts has not exited', async () => {
  folder = mkdtempSync(join(tmpdir(), 'base-kv-supervise-'))
  const write = (...pids: number[]) => {
    // No process has this start time, so each node counts as stopped.
    const nodes = pids.map((pid, at) => ({ ...portsOfNode(BASE_PORT, at + 1), pid, startTicks: -1 }))
    writeCluster(folder, { nodes, basePort: BASE_PORT, supervisor: null })
  }
  write(0)
  let printed = ''
  const interrupted = { exitCode: null as number | null, onSignal() {} }
  const ended = supervise({ folder, spawned: new Map(), interrupted, say: (text) => (printed += text) })
  try {
    write(0, 0, process.pid)
    await until('it reports the node that has run', () => printed.includes('n3 exited'))
  } finally {
    interrupted.exitCode = 130
    await ended
  }
  expect(printed).not.toMatch(/n1|n2/)
})
