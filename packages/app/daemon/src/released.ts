import type { SettingSpec, SettingType } from '@base-kv/config/internal'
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
