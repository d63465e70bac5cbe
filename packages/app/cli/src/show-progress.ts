/** Shows how far the nodes are with copying, verifying or compacting the ranges that a command waits for. */
import { formatSize, shortRangeId } from '@base-kv/base'
import type { DataWork } from '@base-kv/landscape'
import { escapeControls } from './output/escape.ts'

/** The time before the first line about a piece of work, and between its lines. */
export const SHOW_EVERY_MS = 5_000

/** Spread the result into the options of a client call, or call `onWork` after each poll. It writes to stderr. */
export function showProgress(): { readonly onWork: (work: readonly DataWork[]) => void } {
  const startMs = performance.now()
  const shownPeriods = new Map<string, number>()
  return {
    onWork(work) {
      const period = Math.floor((performance.now() - startMs) / SHOW_EVERY_MS)
      for (const { id, service, node, kind, range, bytes } of work) {
        if (period === (shownPeriods.get(id) ?? 0)) continue
        shownPeriods.set(id, period)
        const amount = formatSize(bytes) + (range === null ? '' : ` of range ${shortRangeId(range)}`)
        process.stderr.write(`${escapeControls(`${service}: ${node} has ${kind} ${amount}`)}\n`)
      }
    },
  }
}
