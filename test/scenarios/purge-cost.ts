/** Simulated code takes no time, which would hide a purge that blocks a real node's event loop. This charges for each purged key. */
import { InboxCommand } from '@base-kv/state-client'
import { InboxCoprocessor } from '@base-kv/inbox-store'
import { v1 } from '@base-kv/protocol'
import { currentActor } from '../../packages/testing/sim/src/process-time.ts'
import { Process } from '../../packages/testing/sim/src/stores/machine.ts'

/** A step of 200,000 keys stalled real nodes for 3 s. */
const KEY_CPU_MS = 3_000 / 200_000

export interface PurgeCost extends Disposable {
  /** The keys that all replicas together have purged. */
  readonly keys: number
}

export function chargeForPurges(): PurgeCost {
  const { mutate } = Object.getOwnPropertyDescriptors(InboxCoprocessor.prototype)
  const cost = { keys: 0, [Symbol.dispose]: () => void Object.defineProperties(InboxCoprocessor.prototype, { mutate }) }
  InboxCoprocessor.prototype.mutate = function (kind, body, state) {
    const process = currentActor()
    if (kind === InboxCommand.clear && process instanceof Process) {
      const { length } = v1.ClearInboxRequest.decode(body).keys
      cost.keys += length
      process.machine.block(length * KEY_CPU_MS)
    }
    return mutate.value!.call(this, kind, body, state)
  }
  return cost
}
