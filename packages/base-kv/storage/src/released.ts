import type { RequestedEntries } from './engine.ts'

/** @deprecated Use `RequestedEntries`. */
export type WantedEntries = RequestedEntries
