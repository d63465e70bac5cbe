/** Runs one node as the process, and handles signals and exit codes. */
import { toKvError, errorCodes, type Log, systemRemedy } from '@base-kv/base'
import { openLog } from '@base-kv/process'
import { loadLevelDb } from '@base-kv/storage'
import type { NodeConfig } from './config/index.ts'
import { armTestKillPoint } from './arm-for-test.ts'
import { abandonStores } from './membership/eviction.ts'
import { type RunningNode, startNode } from './node.ts'
import type { NodeDeps } from './start/context.ts'
import { keepDataPrivate } from './security/private-data.ts'

/** A graceful shutdown that takes longer is aborted. */
const STOP_WITHIN_MS = 9_000

/**
 * Runs until SIGINT or SIGTERM arrives, then exits the process.
 * @throws KvError if start-up fails; the caller prints it
 */
export async function runNode(config: NodeConfig, configWarnings: readonly string[] = []): Promise<never> {
  const log = openLog(config.log.level)
  for (const warning of configWarnings) log.warn('configuration warning', { warning })
  armTestKillPoint(process.env.BASE_KV_KILL_POINT, log)
  // Install these first: stores replay their logs while the rest of the node is still starting.
  process.on('uncaughtException', (thrown) => exitOnFatalError(log, thrown))
  process.on('unhandledRejection', (thrown) => exitOnFatalError(log, thrown))
  // Also before start-up: as PID 1 of a container, the process receives only the signals that it has handlers for.
  let node: RunningNode | null = null
  const signalled = new Promise<string>((resolve) => {
    for (const signal of ['SIGINT', 'SIGTERM'] as const) {
      process.on(signal, () => {
        if (node === null) process.exit(0)
        resolve(signal)
      })
    }
  })
  process.on('SIGHUP', () => {
    log.info('reloading the credentials', { node: config.node.name, signal: 'SIGHUP' })
    node?.reload()
  })
  const { binary } = await loadLevelDb((text) => log.info(text))
  log.info('loaded LevelDB', { binary })
  await keepDataPrivate(config.dataDir, log)
  const deps: NodeDeps = {
    log,
    hasNoFormerPeers: process.env.BASE_KV_NEW_CLUSTER === '1',
    onPoison: (error) => {
      log.error('storage failed; exiting', { error: error.message, hint: error.hint })
      process.exit(errorCodes.StorageFailed.exit)
    },
  }
  for (;;) {
    node = await startNode(config, deps)
    const outcome = await Promise.race([signalled, node.evicted])
    if (typeof outcome === 'string') break
    if (outcome.kind === 'exit') {
      log.error('identity conflict; exiting', { error: outcome.error.message, hint: outcome.error.hint })
      process.exit(errorCodes[outcome.error.code].exit)
    }
    const movedTo = await abandonStores(config.dataDir, outcome.services)
    log.warn('abandoned an unused second cluster; rejoining the original', { movedTo })
    node = null
  }

  log.info('stops', { why: await signalled })
  setTimeout(() => {
    log.error('graceful shutdown timed out; exiting', { waitedFor: node?.stopsAt })
    process.exit(1)
  }, STOP_WITHIN_MS).unref()
  await node.stop()
  process.exit(0)
}

/** Continuing after a broken invariant could corrupt data. */
function exitOnFatalError(log: Log, thrown: unknown): never {
  const error = toKvError(thrown)
  log.error('fatal error; exiting', {
    error: error.message,
    hint: systemRemedy(error.message),
    stack: thrown instanceof Error ? thrown.stack : '',
  })
  process.exit(errorCodes[error.code].exit)
}
