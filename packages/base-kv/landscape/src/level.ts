/**
 * Feature levels gate replicated behaviour, so that nodes of two releases can run together. A range uses the commands
 * and formats of a level only after all its members have enabled that level. See docs/upgrade.md.
 */

/** The level that every release supports. */
export const FIRST_LEVEL = 1
/** The highest level that this release supports. */
export const LATEST_LEVEL = 4

/** The level of a range or store. Nodes that predate levels report none, which protobuf decodes as 0. */
export const levelOf = (described: { readonly level?: number | null | undefined }): number =>
  described.level || FIRST_LEVEL

/** The highest level that the release of a store supports. */
export const supportedLevelOf = (store: { readonly supportedLevel?: number | null | undefined }): number =>
  store.supportedLevel || FIRST_LEVEL

/** The highest level among stores or ranges; `FIRST_LEVEL` if there are none. */
export const highestLevel = (described: readonly { readonly level?: number | null | undefined }[]): number =>
  described.reduce((highest, one) => Math.max(highest, levelOf(one)), FIRST_LEVEL)

/** The highest level that this release and all of these stores support. */
export const commonLevel = (stores: readonly { readonly supportedLevel?: number | null | undefined }[]): number =>
  stores.reduce((lowest, store) => Math.min(lowest, supportedLevelOf(store)), LATEST_LEVEL)
