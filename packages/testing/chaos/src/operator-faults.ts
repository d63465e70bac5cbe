/** Things that operators do to a running cluster, on purpose or by mistake. */
import { execFile } from 'node:child_process'
import { cp, mkdtemp, rm, writeFile } from 'node:fs/promises'
import { basename, join } from 'node:path'
import { errorCodes, KvError } from '@base-kv/base'
import { cliMain, dataPath, environmentForNodes, type TemporaryCluster } from '@base-kv/cli'
import { freePorts } from '@base-kv/test-kit'
import { waitFor } from './health.ts'

const TIMEOUT_MS = 60_000

/** @returns why the command failed, as it may while other faults last, or null if it succeeded */
export async function setDrained(cluster: TemporaryCluster, name: string, isDrained: boolean): Promise<string | null> {
  const flags = ['--no-wait', '--timeout', '10s', '-o', 'table', '--endpoints', cluster.endpoints.join()]
  const { code, output } = await run(['node', isDrained ? 'drain' : 'undrain', name, ...flags])
  return code === 0 ? null : output
}

/**
 * Restarts a node and starts a copy of its data directory beside it.
 * @throws KvError unless the copy is fenced
 */
export async function startCopy(cluster: TemporaryCluster, name: string): Promise<void> {
  const folder = await mkdtemp(join(cluster.folder, 'copy-'))
  await cluster.kill(name)
  await cp(dataPath(cluster.folder, name), join(folder, 'data'), {
    recursive: true,
    filter: (path) => basename(path) !== 'ballast',
  })
  await cluster.start(name)
  const endpoints = cluster.nodes().flatMap((node) => (node.name === name ? node.rpc : []))
  await waitFor({ endpoints }, performance.now() + TIMEOUT_MS, () => null)
  const [rpc, admin] = (await freePorts(2)).map((port) => ({ bind: `127.0.0.1:${port}` }))
  const config = {
    node: { name },
    cluster: { name: 'local', seeds: cluster.endpoints },
    bootstrap: { expect: 0 },
    dataDir: 'data',
    storage: { ballastBytes: 0 },
    rpc,
    admin,
  }
  await writeFile(join(folder, 'node.yaml'), JSON.stringify(config))
  const { code, output } = await run(['node', 'start', '--config', join(folder, 'node.yaml')])
  if (code !== errorCodes.BadConfig.exit || !output.includes('is a copy')) {
    throw new KvError('InternalError', `a copy of ${name} was not fenced: ${output.slice(-500)}`)
  }
  await rm(folder, { recursive: true })
}

function run(args: readonly string[]): Promise<{ code: unknown; output: string }> {
  const options = { timeout: TIMEOUT_MS, env: environmentForNodes(process.env) }
  return new Promise((resolve) => {
    execFile(process.execPath, [cliMain, ...args], options, (error, stdout, stderr) =>
      resolve({ code: error ? error.code : 0, output: (stdout + stderr).trim() }),
    )
  })
}
