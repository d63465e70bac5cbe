/**
 * Pins one view of every range such that all views were current at the same instant.
 *
 * Every leader pins a view (Hold). Only after all have done so, each proves that its range has committed nothing
 * since (Confirm). All views were therefore current between the last Hold and the first Confirm. No clock is involved.
 */
import { randomUUID } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'
import { compareKeys, KvError, sameBytes } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import type { BackupNodes } from './backup-nodes.ts'
import { backupPath, HOLD_MS_MAX } from './backup-service.ts'

const FIRST_HOLD_MS = 1_000
const RETRY_PAUSE_MS = 200
const CALL_TIMEOUT_MS = 20_000
const RELEASE_TIMEOUT_MS = 2_000
const TRANSIENT_CODES: ReadonlySet<string> = new Set(['TryLater', 'Unreachable', 'DeadlineExceeded', 'OutcomeUnknown'])

export const isTransient = (thrown: unknown): thrown is KvError =>
  thrown instanceof KvError && TRANSIENT_CODES.has(thrown.code)

export interface Cut {
  readonly session: string
  readonly plan: v1.BackupPlanReply
  readonly takenAt: Date
  /** In order of their start keys. */
  readonly views: readonly { readonly address: string; readonly view: v1.BackupView }[]
}

/** Retries through elections, splits and merges until `timeoutMs` has passed. @throws KvError */
export async function takeCut(nodes: BackupNodes, timeoutMs: number, signal: AbortSignal): Promise<Cut> {
  const deadlineMs = performance.now() + timeoutMs
  for (let holdMs = FIRST_HOLD_MS; ;) {
    signal.throwIfAborted()
    const plan = await nodes.plan()
    const session = randomUUID()
    let heldSinceMs = Number.POSITIVE_INFINITY
    try {
      await nodes.connect(plan.leaders)
      heldSinceMs = performance.now()
      return await holdAndConfirm(nodes, { plan, session }, holdMs)
    } catch (cause) {
      const heldMs = Math.min(holdMs, performance.now() - heldSinceMs)
      await release(nodes, session, plan.leaders)
      if (!isTransient(cause)) throw cause
      if (performance.now() >= deadlineMs) {
        throw new KvError('TryLater', `cannot take a consistent backup: ${cause.message}`, {
          hint: 'every range needs a leader that this machine can reach; see `base-kv status`',
          cause,
        })
      }
      if (heldMs === holdMs) holdMs = Math.min(2 * holdMs, HOLD_MS_MAX)
      // Give writers at least as much time as the failed attempt took from them.
      await sleep(Math.max(RETRY_PAUSE_MS, heldMs))
    }
  }
}

/** Best effort: a node also ends an idle session by itself. */
export async function release(nodes: BackupNodes, session: string, addresses: readonly string[]): Promise<void> {
  const request = v1.BackupSessionRequest.encode({ session }).finish()
  await Promise.allSettled(
    addresses.map((address) =>
      nodes.channel(address).unary(backupPath('Release'), request, { deadlineMs: RELEASE_TIMEOUT_MS }),
    ),
  )
}

async function holdAndConfirm(
  nodes: BackupNodes,
  { plan, session }: Pick<Cut, 'plan' | 'session'>,
  holdMs: number,
): Promise<Cut> {
  const callAll = (method: string, request: Uint8Array) =>
    Promise.all(
      plan.leaders.map(async (address) => ({
        address,
        reply: await nodes.channel(address).unary(backupPath(method), request, { deadlineMs: CALL_TIMEOUT_MS }),
      })),
    )
  const held = await callAll('Hold', v1.BackupHoldRequest.encode({ session, holdMs }).finish())
  const views = held
    .flatMap(({ address, reply }) =>
      (v1.BackupHoldReply.decode(reply).views as v1.BackupView[]).map((view) => ({ address, view })),
    )
    .sort((a, b) => compareKeys(a.view.startKey, b.view.startKey))
  for (const service of new Set([...plan.services, ...views.map(({ view }) => view.service)])) {
    if (!tiles(views.flatMap(({ view }) => (view.service === service ? [view] : [])))) {
      throw new KvError('TryLater', `a range of ${service} has no leader or is changing`)
    }
  }
  const takenAt = new Date()
  await callAll('Confirm', v1.BackupSessionRequest.encode({ session }).finish())
  return { session, plan, takenAt, views }
}

/** Whether views, sorted by start key, cover the key space without a gap or an overlap. */
export function tiles(views: readonly Pick<v1.BackupView, 'startKey' | 'endKey'>[]): boolean {
  return (
    views[0]?.startKey.length === 0 &&
    views.every(({ endKey }, at) => {
      const next = views[at + 1]
      return next ? endKey.length > 0 && sameBytes(endKey, next.startKey) : endKey.length === 0
    })
  )
}
