/** The record that lost keys were re-created as empty ranges, and its encoding in handshakes and gossip. */
import { type Boundary, intersect } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'

export interface Recreation {
  readonly epoch: string
  /** The `ver.high` of the new ranges. Every later range with any of their keys has at least this version. */
  readonly high: number
  readonly spans: readonly Boundary[]
}

export const overlapsAny = (boundary: Boundary, spans: readonly Boundary[]): boolean =>
  spans.some((span) => intersect(span, boundary) !== undefined)

export const spansFromWire = (spans: readonly v1.LostSpan.$Properties[]): Boundary[] =>
  spans.map(({ start, end }) => ({
    start: start?.length ? Uint8Array.from(start) : null,
    end: end?.length ? Uint8Array.from(end) : null,
  }))

export const encodeRecreation = ({ epoch, high, spans }: Recreation): Uint8Array =>
  v1.Recreation.encode({ epoch, verHigh: high, spans: [...spans] }).finish()

/** Null if the bytes are malformed. */
export function decodeRecreation(bytes: Uint8Array): Recreation | null {
  try {
    const { epoch, verHigh, spans } = v1.Recreation.decode(bytes)
    return epoch === '' ? null : { epoch, high: verHigh, spans: spansFromWire(spans) }
  } catch {
    return null
  }
}
