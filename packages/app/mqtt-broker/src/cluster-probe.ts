/** Whether the cluster can serve a broker. A linearizable read succeeds only while its range has a leader with a quorum. */
import { setTimeout as sleep } from 'node:timers/promises'
import type { AedesPersistence } from '@base-kv/aedes-persistence'
import { KvError, type Log, toKvError } from '@base-kv/base'
import { throttledWarn } from '@base-kv/rpc'

const PROBE_MS = 2_000
const RETRY_MS = 500
const TRANSIENT = ['Unreachable', 'TryLater', 'DeadlineExceeded', 'OutcomeUnknown']

export class ClusterProbe {
  readonly #persistence: AedesPersistence
  #running: Promise<string | null> | null = null

  constructor(persistence: AedesPersistence) {
    this.#persistence = persistence
  }

  /** Reads from one range of each MQTT service. @throws KvError */
  async read(): Promise<void> {
    const { state, tenant } = this.#persistence
    await Promise.all([
      state.inboxes.getSession({ tenant, client: '$probe' }),
      state.routes.list({ tenant, filter: '$probe', limit: 1 }),
      state.retained.match({ tenant, filter: '$probe' }),
    ])
  }

  /** Concurrent callers share one probe. @returns why the cluster cannot serve, or null */
  problem(): Promise<string | null> {
    this.#running ??= Promise.race([
      this.read().then(
        () => null,
        (thrown: unknown) => toKvError(thrown).message,
      ),
      sleep(PROBE_MS, `no quorum answered within ${PROBE_MS / 1_000} s`, { ref: false }),
    ]).finally(() => (this.#running = null))
    return this.#running
  }
}

/** Repeats a step while the cluster is starting or has no quorum. @throws KvError BadConfig if waiting cannot help */
export async function untilClusterAnswers(step: () => Promise<void>, log: Log): Promise<void> {
  const warn = throttledWarn(log)
  for (; ; await sleep(RETRY_MS)) {
    try {
      return await step()
    } catch (cause) {
      const { code, message, hint } = toKvError(cause)
      if (TRANSIENT.includes(code)) warn('waiting for the cluster', { error: message })
      else if (code === 'InternalError' || code === 'BadConfig') throw cause
      else {
        const isAccess = code === 'Unauthenticated' || code === 'PermissionDenied'
        throw new KvError('BadConfig', `endpoints: the cluster refuses this broker: ${message}`, {
          hint: isAccess ? 'set tokenFile or tls.cert to a user with write access to the MQTT services' : hint,
          cause,
        })
      }
    }
  }
}
