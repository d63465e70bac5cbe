import type { DurableFile } from './durable-file.ts'
import type { LandscapeStore, LandscapeView } from './landscape-builder.ts'

/** @deprecated Use `DurableFile`. */
export type KeptFile = DurableFile
/** @deprecated Use `LandscapeView`. */
export type LandscapePicture = LandscapeView
/** @deprecated Use `LandscapeStore`. */
export type PicturedStore = LandscapeStore
