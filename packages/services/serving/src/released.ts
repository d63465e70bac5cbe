import { checkCursor } from './check-cursor.ts'
import { type RequestDefaults, withDefaults } from './request-defaults.ts'
import { type KeyIndex, SweepIndex } from './sweep-index.ts'

/** @deprecated Use `checkCursor`. */
export const refusePlace = checkCursor
/** @deprecated Use `RequestDefaults`. */
export type FilledIn = RequestDefaults
/** @deprecated Use `withDefaults`. */
export const filledIn = withDefaults
/** @deprecated Use `SweepIndex`. */
export const SeenInPassing = SweepIndex
/** @deprecated Use `SweepIndex`. */
export type SeenInPassing<T extends KeyIndex> = SweepIndex<T>
