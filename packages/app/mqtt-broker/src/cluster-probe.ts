/** Whether the cluster can serve a broker. A linearizable read succeeds only while its range has a leader with a quorum. */
import { setTimeout as sleep } from 'node:timers/promises'
import { isRetryableIfIdempotent, KvError, type Log, retry, toKvError } from '@base-kv/base'
import type { BrokerState } from '@base-kv/state-client'
import { throttledWarn } from '@base-kv/rpc'

const PROBE_MS = 2_000
const RETRY_MS = 500
/** No client may publish to it. */
const UNUSED_TOPIC = '$SYS/probe'

export class ClusterProbe {
  readonly #tenant: string
  readonly #state: BrokerState
  readonly #log: Log
  #running: Promise<string | null> | null = null
  #wasReady = true

  constructor(tenant: string, state: BrokerState, log: Log) {
    this.#tenant = tenant
    this.#state = state
    this.#log = log
  }

  /**
   * Reads from one range of each MQTT service.
   * @throws KvError
   */
  async #read(): Promise<void> {
    const state = this.#state
    const tenant = this.#tenant
    await Promise.all([
      state.inboxes.getSession({ tenant, client: '$probe' }),
      state.routes.list({ tenant, filter: '$probe', limit: 1 }),
      state.retained.match({ tenant, filter: '$probe' }),
    ])
  }

  /**
   * Proves that the broker may write to each MQTT service, by removing what does not exist.
   * @throws KvError
   */
  async write(): Promise<void> {
    const state = this.#state
    const tenant = this.#tenant
    const writes = [
      state.inboxes.unsubscribe({ tenant, client: '$probe', filters: [] }),
      state.routes.remove({ tenant, routes: [{ filter: UNUSED_TOPIC, receiver: '$probe' }] }),
      state.retained.retain({ tenant, messages: [{ topic: UNUSED_TOPIC }] }),
    ]
    // Access is checked before disk space.
    const unlessFull = (thrown: unknown): void => {
      if (toKvError(thrown).code !== 'NoSpace') throw thrown
    }
    await Promise.all(writes.map((write) => write.catch(unlessFull)))
  }

  /**
   * Concurrent callers share one probe.
   * @returns why the cluster cannot serve, or null
   */
  problem(): Promise<string | null> {
    this.#running ??= Promise.race([
      this.#read().then(
        () => null,
        (thrown: unknown) => toKvError(thrown).message,
      ),
      sleep(PROBE_MS, `no quorum answered within ${PROBE_MS / 1_000} s`, { ref: false }),
    ]).then((problem) => {
      this.#running = null
      if (problem !== null && this.#wasReady) this.#log.warn('not ready', { error: problem })
      else if (problem === null && !this.#wasReady) this.#log.info('ready again')
      this.#wasReady = problem === null
      return problem
    })
    return this.#running
  }
}

/**
 * Repeats a step while the cluster is starting or has no quorum.
 * @throws KvError BadConfig if waiting cannot help
 */
export async function untilClusterAnswers(step: () => Promise<void>, log: Log, usesTls: boolean): Promise<void> {
  const warn = throttledWarn(log)
  const pause = (thrown: unknown): Promise<void> => {
    const { message, hint, reason } = toKvError(thrown)
    // A node that requires TLS only closes the connection.
    const mayNeedTls = !usesTls && reason === 'connectionClosed'
    const advice = mayNeedTls ? 'if the cluster uses TLS, set tls.ca; endpoints must be gRPC ports' : hint
    warn('waiting for the cluster', { error: message, hint: advice })
    return sleep(RETRY_MS)
  }
  try {
    await retry(step, { shouldRetry: isRetryableIfIdempotent, pause })
  } catch (cause) {
    const { code, message, hint } = toKvError(cause)
    if (code === 'InternalError' || code === 'BadConfig') throw cause
    const isAccess = code === 'Unauthenticated' || code === 'PermissionDenied'
    throw new KvError('BadConfig', `endpoints: the cluster refuses this broker: ${message}`, {
      hint: isAccess ? 'set tokenFile or tls.cert to a user with write access to the MQTT services' : hint,
      cause,
    })
  }
}
