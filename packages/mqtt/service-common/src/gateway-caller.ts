/** Lets code inside a node call a service. The gateway finds the range and its leader. */
import type { StateCaller } from '@base-kv/state-client'
import type { Clock } from '@base-kv/base'
import { CONSISTENCIES, type Deadline, type Gateway } from '@base-kv/server'

const NOTHING = new Uint8Array(0)

/** @param deadline the deadline of the originating call, if any */
export function gatewayCaller(
  gateway: Gateway,
  {
    store,
    clock,
    deadline,
    isInternal = false,
  }: {
    readonly store: string
    readonly clock: Clock
    readonly deadline: Deadline | null
    readonly isInternal?: boolean
  },
): StateCaller {
  return {
    wallMs: () => clock.wallMs(),
    boundaryOf: (key) => gateway.boundaryOf(store, key),
    call: ({ consistency = 'linearizable', ...call }) =>
      new Promise((resolve, reject) => {
        const request = { ...call, store, consistency: CONSISTENCIES.indexOf(consistency), deadline, isInternal }
        gateway.execute(request, (error, reply) => (error ? reject(error) : resolve(reply ?? NOTHING)))
      }),
  }
}
