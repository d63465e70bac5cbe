/** What one command or query costs, and the interval of keys that it needs. */
import { type Boundary, compareKeys } from '@base-kv/base'
import type { Key } from '@base-kv/storage'

/**
 * CPU time on a busy leader, relative to a get of a small value. docs/internals/performance.md says how to measure it.
 * Log entries and read confirmations have no weight: a busier node shares each among more requests.
 */
const COST = { request: 0.4, scan: 7, keyRead: 0.5, keyWritten: 0.55, byteRead: 1 / 1_500, byteWritten: 1 / 540 }

export class RequestUsage {
  cost: number = COST.request
  /** The smallest and largest key accessed. They may be views on the request's buffer. */
  first: Key | null = null
  last: Key | null = null
  /** A bound of the first scan, which locates a request that finds no key. */
  scannedAt: Key | null = null
  /** If set, the request needs all of this interval, whichever keys it accessed. */
  span: Boundary | null = null

  read(key: Key, bytes: number): void {
    this.got(1, bytes)
    this.touched(key)
  }

  wrote(key: Key, bytes: number): void {
    this.cost += COST.keyWritten + bytes * COST.byteWritten
    this.touched(key)
  }

  openedScan(bound: Key | null): void {
    this.cost += COST.scan
    this.scannedAt ??= bound
  }

  got(keys: number, bytes: number): void {
    this.cost += keys * COST.keyRead + bytes * COST.byteRead
  }

  touched(key: Key): void {
    if (this.first === null || this.last === null) this.first = this.last = key
    else if (isBefore(this.last, key)) this.last = key
    else if (isBefore(key, this.first)) this.first = key
  }
}

/** Runs for every further key of a request, so it converts neither key. */
function isBefore(a: Key, b: Key): boolean {
  if (typeof a === 'string') return typeof b === 'string' ? a < b : compareMixed(a, b) < 0
  return typeof b === 'string' ? compareMixed(b, a) > 0 : compareKeys(a, b) < 0
}

function compareMixed(text: string, bytes: Uint8Array): number {
  const length = Math.min(text.length, bytes.length)
  for (let i = 0; i < length; i++) {
    const difference = text.charCodeAt(i) - (bytes[i] as number)
    if (difference !== 0) return difference
  }
  return text.length - bytes.length
}
