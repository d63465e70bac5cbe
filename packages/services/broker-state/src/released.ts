import { isUnsupported } from './inboxes.ts'
import { currentIncarnation, INCARNATIONS_PER_MS } from './shared-topic.ts'

/** @deprecated Use `isUnsupported`. */
export const needsLevel2 = isUnsupported
/** @deprecated Use `INCARNATIONS_PER_MS`. */
export const STAMPS_A_MS = INCARNATIONS_PER_MS
/** @deprecated Use `currentIncarnation`. */
export const stampOfNow = currentIncarnation
