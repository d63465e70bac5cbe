/**
 * Pins one view of every range such that all views were current at the same instant.
 *
 * Every leader pins a view (Hold). Only after all have done so, each proves that its range has committed nothing
 * since (Confirm). All views were therefore current between the last Hold and the first Confirm. No clock is involved.
 */
import { randomUUID } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'
import { type Boundary, compareKeys, isRetryableIfIdempotent, KvError, toKvError } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import type { BackupNodes } from './backup-nodes.ts'
import { backupPath, HOLD_MS_MAX } from './backup-service.ts'
import { gapsBetween } from './key-gaps.ts'

const FIRST_HOLD_MS = 1_000
const RETRY_PAUSE_MS = 200
/** A leader that has lost its quorum fails an attempt until it steps down. */
const PARTIAL_ATTEMPTS_MAX = 10
const CALL_TIMEOUT_MS = 20_000
const RELEASE_TIMEOUT_MS = 2_000

export interface CutOptions {
  readonly timeoutMs: number
  /** Absent: all services. */
  readonly services?: readonly string[] | undefined
  /** After the timeout, leave out the keys that no reachable leader serves. */
  readonly allowPartial?: boolean | undefined
}

export interface Cut {
  readonly session: string
  /** Its `leaders` are the nodes that hold views. */
  readonly plan: v1.BackupPlanReply
  /** The chosen ones among the plan's. */
  readonly services: readonly string[]
  readonly takenAt: Date
  /** In order of their start keys. */
  readonly views: readonly { readonly address: string; readonly view: v1.BackupView }[]
  /** Keys of the chosen services that no view covers. */
  readonly gaps: readonly { readonly service: string; readonly boundary: Boundary }[]
}

interface Attempt extends Pick<Cut, 'plan' | 'session' | 'services'> {
  readonly holdMs: number
  readonly allowsGaps: boolean
  /** Why each of the other leaders did not answer. */
  readonly unreachable: readonly KvError[]
}

/**
 * Retries through elections, splits and merges until `timeoutMs` has passed.
 * @throws KvError
 */
export async function takeCut(nodes: BackupNodes, options: CutOptions, signal: AbortSignal): Promise<Cut> {
  const deadlineMs = performance.now() + options.timeoutMs
  for (let holdMs = FIRST_HOLD_MS, partialAttempts = 0; ;) {
    signal.throwIfAborted()
    const plan = await nodes.plan()
    const services = chosenServices(plan, options.services)
    const failures = await nodes.connect(plan.leaders)
    const unreachable = [...failures.values()]
    plan.leaders = plan.leaders.filter((address) => !failures.has(address))
    const session = randomUUID()
    const heldSinceMs = performance.now()
    try {
      const allowsGaps = partialAttempts > 0
      return await holdAndConfirm(nodes, { plan, session, services, holdMs, allowsGaps, unreachable })
    } catch (cause) {
      const heldMs = Math.min(holdMs, performance.now() - heldSinceMs)
      await release(nodes, session, plan.leaders)
      if (!isRetryableIfIdempotent(cause)) throw cause
      if (performance.now() >= deadlineMs && (!options.allowPartial || ++partialAttempts > PARTIAL_ATTEMPTS_MAX)) {
        const wayOut = options.allowPartial ? '' : '; to save the rest, use --allow-partial or --service'
        throw new KvError('TryLater', `cannot take a consistent backup: ${toKvError(cause).message}`, {
          hint: `every range needs a leader that this machine can reach; see \`base-kv status\`${wayOut}`,
          cause,
        })
      }
      if (heldMs === holdMs) holdMs = Math.min(2 * holdMs, HOLD_MS_MAX)
      // Give writers at least as much time as the failed attempt took from them.
      await sleep(Math.max(RETRY_PAUSE_MS, heldMs))
    }
  }
}

function chosenServices({ services }: v1.BackupPlanReply, chosen: readonly string[] | undefined): readonly string[] {
  const unknown = chosen?.find((service) => !services.includes(service))
  if (unknown === undefined) return chosen ?? services
  throw new KvError('NotFound', `the cluster has no service ${JSON.stringify(unknown)}`, {
    hint: `its services are ${services.toSorted().join(', ')}`,
  })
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

async function holdAndConfirm(nodes: BackupNodes, attempt: Attempt): Promise<Cut> {
  const { plan, session, holdMs } = attempt
  const callAll = (method: string, request: Uint8Array) =>
    Promise.all(
      plan.leaders.map(async (address) => ({
        address,
        reply: await nodes.channel(address).unary(backupPath(method), request, { deadlineMs: CALL_TIMEOUT_MS }),
      })),
    )
  // Unless a subset was selected, a service that the plan does not know yet is included too.
  const isSubset = attempt.services !== plan.services
  const request = { session, holdMs, services: isSubset ? [...attempt.services] : [] }
  const held = await callAll('Hold', v1.BackupHoldRequest.encode(request).finish())
  const views = held
    .flatMap(({ address, reply }) =>
      (v1.BackupHoldReply.decode(reply).views as v1.BackupView[]).map((view) => ({ address, view })),
    )
    .filter(({ view }) => !isSubset || attempt.services.includes(view.service))
    .sort((a, b) => compareKeys(a.view.startKey, b.view.startKey))
  const services = [...new Set([...attempt.services, ...views.map(({ view }) => view.service)])]
  const gaps = services.flatMap((service) => {
    const own = gapsBetween(views.flatMap(({ view }) => (view.service === service ? boundaryOf(view) : [])))
    if (own === null || (own.length > 0 && (!attempt.allowsGaps || views.length === 0)))
      throw attempt.unreachable[0] ?? new KvError('TryLater', `a range of ${service} has no leader or is changing`)
    return own.map((boundary) => ({ service, boundary }))
  })
  const takenAt = new Date()
  await callAll('Confirm', v1.BackupSessionRequest.encode({ session }).finish())
  return { session, plan, services, takenAt, views, gaps }
}

const boundaryOf = ({ startKey, endKey }: Pick<v1.BackupView, 'startKey' | 'endKey'>): Boundary => ({
  start: startKey.length > 0 ? startKey : null,
  end: endKey.length > 0 ? endKey : null,
})
