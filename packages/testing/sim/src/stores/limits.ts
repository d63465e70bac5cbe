/** Shrinks the product's limits, so that a run with a few keys crosses those that real data crosses. */
import { limits } from '@base-kv/base'
import { historyLimits } from '@base-kv/kv-store'
import { Prng } from '../prng.ts'

type Name = keyof typeof limits

/** Only a limit that the product reads when it needs it can be changed, not one that a module copies as it loads. */
export type Limits = Readonly<Partial<Record<Name | 'watchHistoryBytes', number>>>

export const productLimits = { ...limits }
const productHistory = { ...historyLimits }

/** Sets these limits in this process, and restores the others. */
export function setLimits({ watchHistoryBytes = productHistory.bytesMax, ...changes }: Limits): void {
  Object.assign(limits, productLimits, changes)
  const share = watchHistoryBytes / productHistory.bytesMax
  for (const [name, bytes] of Object.entries(productHistory)) Object.assign(historyLimits, { [name]: share * bytes })
}

/** A table of `writes` requests. It evicts whole pages and entries, so those shrink with it. */
export const requestTableOf = (writes: number): Limits => ({
  requestTableMax: writes,
  requestPageBytes: writes,
  entryCommandsMax: Math.ceil(writes / 16),
})

/** They divide work into smaller parts, which no caller may notice. */
const PART_SIZES: Partial<Record<Name, readonly number[]>> = {
  entryCommandsSoft: [1, 4],
  pipelineFrameOpsMax: [1, 4],
  raftFrameBytesSoft: [64, 1_024],
  scanPageKeysMax: [2, 16],
  scanPageBytes: [512, 4_096],
  snapshotChunkBytes: [64, 1_024],
  removeKeysMax: [1, 4],
}

/** Requests are refused or dropped at these. */
const QUEUE_SIZES: Partial<Record<Name, readonly number[]>> = {
  clientOperationsMax: [4, 16],
  pendingCommandsMax: [2, 8],
  pendingReadsMax: [2, 8],
  readViewsMax: [1, 2],
  snapshotsMax: [2, 8],
}

const drawSome = (sizes: typeof PART_SIZES, prng: Prng): Limits =>
  Object.fromEntries(
    Object.entries(sizes).flatMap(([name, some]) => (prng.chance(0.3) ? [[name, prng.pick(some)]] : [])),
  )

export const drawPartSizes = (prng: Prng): Limits => drawSome(PART_SIZES, prng)

/** Half of the seeds keep the product's limits. The others draw theirs from a stream of their own, which no plan affects. */
export function drawLimits(seed: number, { keepsQueues = false } = {}): Limits {
  const prng = new Prng(seed ^ 0x5bd1e995)
  if (prng.chance(0.5)) return {}
  return {
    ...drawPartSizes(prng),
    ...(!keepsQueues && drawSome(QUEUE_SIZES, prng)),
    ...(prng.chance(0.7) && requestTableOf(prng.pick([8, 32, 128]))),
    ...(prng.chance(0.7) && { watchHistoryBytes: prng.pick([4, 16, 64]) * 1_024 }),
  }
}
