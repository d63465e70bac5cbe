/** The lines that `export`, `backup export` and `node salvage` write, and that `import` reads. */
import { limits } from '@base-kv/base'
import { showText } from '@base-kv/client/internal'
import { jsonLine } from './key-flags.ts'

/** For a key whose lease cannot be read. It must not become permanent, so it gets the default TTL of a lease. */
export const UNKNOWN_LEASE_MS = 10_000

interface ExportedKey {
  readonly key: Uint8Array
  readonly value: Uint8Array
  /** The time that the key had left; undefined for a permanent key. */
  readonly ttlMs: number | undefined
}

/** @param asOfMs the wall time from which `ttlMs` counts */
export const exportLine = ({ key, value, ttlMs }: ExportedKey, asOfMs: number): string =>
  jsonLine({
    key: showText(key),
    value: showText(value),
    ...(ttlMs !== undefined && {
      ttlMs: Math.max(ttlMs, limits.ttlMinMs),
      expiresAt: new Date(asOfMs + ttlMs).toISOString(),
    }),
  })
