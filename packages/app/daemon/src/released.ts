import type { Timers } from '@base-kv/base/internal'
import { followFiles, type SettingSpec, type SettingType } from '@base-kv/config/internal'
import type { startAdminServer } from '@base-kv/http'
import type { NodeIoDeps as WorkingIoDeps } from './node-io.ts'

export interface NodeIoDeps extends WorkingIoDeps {
  readonly startAdminServer: typeof startAdminServer
}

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
