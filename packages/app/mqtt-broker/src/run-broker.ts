/** A broker as the process: signals and exit codes. */
import { errorCodes, toKvError } from '@base-kv/base'
import { openLog } from '@base-kv/process'
import { Broker } from './broker.ts'
import type { BrokerConfig } from './config.ts'
import { loadCredentials } from './credentials.ts'
import { exposureWarnings } from './exposure.ts'

/** Shorter than the 10 seconds after which container engines send SIGKILL. */
const STOP_WITHIN_MS = 8_000

/**
 * Runs until SIGINT or SIGTERM arrives; never returns.
 * @throws KvError if the broker cannot start
 */
export async function runBroker(config: BrokerConfig, configWarnings: readonly string[]): Promise<never> {
  const log = openLog(config.logLevel)
  for (const warning of [...configWarnings, ...exposureWarnings(config)]) log.warn('configuration warning', { warning })
  for (const event of ['uncaughtException', 'unhandledRejection']) {
    process.on(event, (thrown: unknown) => {
      const error = toKvError(thrown)
      log.error('fatal error; exiting', { error: error.message, stack: thrown instanceof Error ? thrown.stack : '' })
      process.exit(errorCodes.InternalError.exit)
    })
  }
  let isServing = false
  const signalled = new Promise<string>((resolve) => {
    for (const signal of ['SIGINT', 'SIGTERM']) {
      process.on(signal, () => (isServing ? resolve(signal) : process.exit(0)))
    }
  })
  let broker: Broker | null = null
  process.on('SIGHUP', () => {
    log.info('reloading the credentials', { signal: 'SIGHUP' })
    broker?.reload()
  })
  broker = new Broker(config, { credentials: await loadCredentials(config, log), log })
  await broker.start()
  isServing = true

  log.info('stopping', { signal: await signalled })
  setTimeout(() => {
    // Everything that was acknowledged is already in the cluster, so this is no failure of the broker.
    log.warn('stopped before the cluster answered; other brokers will publish the remaining wills')
    process.exit(0)
  }, STOP_WITHIN_MS)
  await broker.stop()
  log.info('stopped')
  process.exit(0)
}
