import { exitCleanup } from './cluster/exit-cleanup.ts'
import { fetchView } from './cluster/readiness.ts'

/** @deprecated Use `exitCleanup`. */
export const lastWill = exitCleanup
/** @deprecated Use `fetchView`. */
export const lookAt = fetchView
