/** What `mqtt session del` does with the session's jobs. */
import { KvError } from '@base-kv/base'
import { type BrokerState, membershipOf } from '@base-kv/state-client'
import { ClusterEmitter } from '@base-kv/cluster-emitter'
import { type Emitter, handOverJobs, SessionLost } from '@base-kv/mqtt-engine'

/** The emitter itself would wait for ever. */
const EMIT_TIMEOUT_MS = 10_000

type EmitterOptions = ConstructorParameters<typeof ClusterEmitter>[0] & { readonly tenant: string }
type Found = Parameters<typeof handOverJobs>[1]

/**
 * Gives the jobs in a session's queue to the other members of their groups.
 * @returns the number of jobs for which no member had room, or null if a connection has taken the session meanwhile
 */
export async function passOnSessionJobs(
  client: string,
  found: Found,
  state: BrokerState,
  options: EmitterOptions,
): Promise<number | null> {
  let lost = 0
  let emitter: ClusterEmitter | undefined
  const mq: Emitter = {
    on() {},
    removeListener() {},
    emit(packet, done) {
      const error = new KvError(
        'DeadlineExceeded',
        'the jobs could not be announced to the brokers; the session was not deleted',
      )
      const timer = setTimeout(done, EMIT_TIMEOUT_MS, error)
      emitter ??= new ClusterEmitter(options)
      emitter.emit(packet as Parameters<ClusterEmitter['emit']>[0], (failure) => {
        clearTimeout(timer)
        done(failure)
      })
    },
  }
  try {
    const isMember = found.subscriptions?.some(({ filter }) => membershipOf(client, filter ?? ''))
    // The handover first removes the member's subscriptions, so find out before that whether it can look up the others.
    if (isMember && found.session?.qos12?.count) await state.routes.list({ tenant: options.tenant, limit: 1 })
    await handOverJobs(client, found, { tenant: options.tenant, state, mq, overflowed: () => void lost++ })
    return lost
  } catch (thrown) {
    if (thrown instanceof SessionLost) return null
    throw thrown
  } finally {
    emitter?.close()
  }
}
