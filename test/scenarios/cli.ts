/** Runs the real CLI in this process, against a simulated cluster. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { runCli } from '@base-kv/cli'
import { stopTimeDuringFileIo } from '../../packages/testing/sim/src/scripted/file-io.ts'
import type { NodeCluster } from '../../packages/testing/sim/src/scripted/node-cluster.ts'
import { currentSimulation } from '../../packages/testing/sim/src/scripted/simulation.ts'
// The CLI loads a command when it runs, which is real I/O that a simulation must not wait for.
import '../../packages/app/cli/src/commands/backup.ts'
import '../../packages/app/cli/src/commands/balancer.ts'
import '../../packages/app/cli/src/commands/cluster-recover.ts'
import '../../packages/app/cli/src/commands/export-import.ts'
import { connectTo } from './simulated-rpc.ts'

/** @throws Error with the command's last line, unless it exits with 0 */
export async function cli(cluster: NodeCluster, ...words: string[]): Promise<void> {
  connectTo((address) => cluster.clientDeps.openChannel(address, {}))
  using _files = stopTimeDuringFileIo()
  let output = ''
  const write = (chunk: string | Uint8Array, done?: unknown): boolean => {
    output += Buffer.from(chunk).toString()
    if (typeof done === 'function') done()
    return true
  }
  const streams = [process.stdout, process.stderr]
  for (const stream of streams) stream.write = write
  const code = await runCli([...words, '--endpoints', cluster.nodes.map(({ address }) => address).join()])
  for (const stream of streams) Reflect.deleteProperty(stream, 'write')
  if (code !== 0) throw new Error(output.trim().split('\n').at(-1))
}

/** A path in a new directory, which ends with the simulation. */
export function temporaryPath(name: string): string {
  const folder = mkdtempSync(join(tmpdir(), 'base-kv-scenario-'))
  currentSimulation().defer(() => rmSync(folder, { recursive: true }))
  return join(folder, name)
}
