/** The `seen` that marks a write as having an idempotency key. No range reaches this position. */
export const KEYED_WRITE_SEEN = Number.MAX_SAFE_INTEGER

/** Whether a write with this `seen` is looked up among everything that its range remembers. */
export const isSearch = (seen: number): boolean => seen === 0 || seen === KEYED_WRITE_SEEN
