import type { SettingSpec, SettingType } from './config/setting-spec.ts'
import type { NodeIoDeps } from './node-io.ts'

/** @deprecated Use `SettingSpec`. */
export type Knob = SettingSpec
/** @deprecated Use `SettingType`. */
export type KnobType = SettingType
/** @deprecated Use `NodeIoDeps`. */
export type NodeDoors = NodeIoDeps
