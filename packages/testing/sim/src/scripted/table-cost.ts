/**
 * Simulated code takes no time, which hides work that blocks a real node's event loop because it grows with the data. This
 * charges for the largest such work, copying a request table into another, as if the table had its real size.
 */
import { limits } from '@base-kv/base'
import { RequestPage, RequestTable } from '@base-kv/range'
import { currentActor } from '../process-time.ts'
import { productLimits } from '../stores/limits.ts'
import { Process } from '../stores/machine.ts'

/** Measured with a table of 100,000 requests, on one virtual core. */
const REQUEST_CPU_MS = 70 / 100_000

/** @param coreShare the mean share of a core that a node gets. Each time, it gets up to half more or less. */
export function chargeForRequestTables(coreShare: number): Disposable {
  const { prepareAbsorb } = Object.getOwnPropertyDescriptors(RequestTable.prototype)
  const { add } = Object.getOwnPropertyDescriptors(RequestPage.prototype)
  let added = 0
  RequestPage.prototype.add = function (...args) {
    added++
    add.value?.apply(this, args)
  }
  RequestTable.prototype.prepareAbsorb = function (...args) {
    added = 0
    const isDone = prepareAbsorb.value?.apply(this, args) === true
    const process = currentActor()
    const scale = productLimits.requestTableMax / limits.requestTableMax
    if (!(process instanceof Process)) return isDone
    process.machine.block((added * scale * REQUEST_CPU_MS) / (coreShare * process.random.between(0.5, 1.5)))
    return isDone
  }
  return {
    [Symbol.dispose]() {
      Object.defineProperties(RequestTable.prototype, { prepareAbsorb })
      Object.defineProperties(RequestPage.prototype, { add })
    },
  }
}
