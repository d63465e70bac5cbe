import { keyAfter } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import type { RangeReader } from '@base-kv/range'
import { readEntityKey, textOfBytes } from '@base-kv/topics'
import type { EndStep } from './sweep-index.ts'

/** Keys scanned per step, and deleted per command. */
const STEP_KEYS = 1_000

export interface Garbage {
  isGarbage(key: Uint8Array, value: Uint8Array): boolean
  /** The command that rechecks and deletes these keys. */
  command(keys: Uint8Array[]): { readonly kind: number; readonly body: Uint8Array }
}

/**
 * One step of a `Sweeper` pass: scans a page from `from` and reports its keys to `endStep`.
 * @returns an encoded SweepReply
 */
export async function findGarbage(
  state: RangeReader,
  from: Uint8Array,
  endStep: EndStep,
  garbage: Garbage,
): Promise<Uint8Array> {
  await using view = state.readView()
  await using pages = view.scan('user', { start: from, end: null, pagePairs: STEP_KEYS })
  const page = await pages.next()
  const keys = page.flatMap(([key, value]) => (garbage.isGarbage(key, value) ? [key] : []))
  const last = page.at(-1)?.[0]
  const next = last ? keyAfter(last) : null
  const seen = page.map(([key]) => readEntityKey(textOfBytes(key)))
  endStep(seen, next)
  return v1.SweepReply.encode({ commands: keys[0] ? [{ key: keys[0], ...garbage.command(keys) }] : [], next }).finish()
}
