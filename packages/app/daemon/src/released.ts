import { type Timers, withMembers } from '@base-kv/base/internal'
import { followFiles, type SettingSpec, type SettingType } from '@base-kv/config/internal'
import type { startAdminServer } from '@base-kv/http'
import { poolReads } from '@base-kv/storage/internal'
import { type NodeConfig, type NodeDeps, type RunningNode, startNode as startWorkingNode } from './internal.ts'
import type { NodeIoDeps as WorkingIoDeps } from './node-io.ts'

export interface NodeIoDeps extends Omit<WorkingIoDeps, 'poolReads'> {
  readonly startAdminServer: typeof startAdminServer
}

/** @throws KvError BadConfig (port in use, data directory locked or of another cluster), Corrupt or StorageFailed */
export const startNode = (config: NodeConfig, deps: NodeDeps, io?: NodeIoDeps): Promise<RunningNode> =>
  startWorkingNode(config, deps, io && withMembers<WorkingIoDeps>(io, { poolReads }))

/** @deprecated Use `SettingSpec`. */
export type Knob = SettingSpec
/** @deprecated Use `SettingType`. */
export type KnobType = SettingType
/** @deprecated Use `NodeIoDeps`. */
export type NodeDoors = NodeIoDeps

/**
 * Calls `reload` once after starting, and again whenever the files have changed.
 * @returns stops watching
 */
export function watchFiles(paths: readonly string[], timers: Timers, reload: () => Promise<void>): () => void {
  const files = followFiles(paths, timers, async () => {
    await reload()
    return true
  })
  return () => files.stop()
}
