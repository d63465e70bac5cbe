/** The size of a range's watch history, and the marks at which writes wait for watchers. The simulator scales them together. */
const KIB = 1024
const MIB = 1024 * KIB

export const historyLimits = {
  // Apply depends on the first three, so changing them needs a new feature level.
  bytesMax: 8 * MIB,
  pageBytes: 32 * KIB,
  /** Splits close pages early. Charging each page a minimum bounds their number. */
  pageCostMinBytes: 4 * KIB,
  /** Unread and upcoming history at which writes wait. With the largest command on top, it still fits in the history. */
  windowBytes: 3 * MIB,
  /** Writes of keys that no lagging holder watches can fill the history up to here without waiting. */
  unrelatedBytes: 7 * MIB,
  /** A new leader knows no holders. It admits only this much until the first event has had time to bring their polls. */
  takeoverBytes: 2 * MIB,
}
