/** Counts a tenant's sessions and retained topics at a bounded cost. It uses stale reads, which wake no range. */
import { type Clock, KvError } from '@base-kv/base'
import { allPages, Inboxes, isResumable, Retained, type StateCaller } from '@base-kv/state-client'
import type { Gateway } from '@base-kv/server'
import { stateLimits } from '@base-kv/topics'
import { gatewayCaller } from './gateway-caller.ts'

/** A count ends at the first of these limits. */
const ITEMS_MAX = 10_000
const READS_MAX = 64
const BYTES_MAX = 8 * 1024 * 1024
const WITHIN_MS = 1_500

export interface BoundedCount {
  readonly count: number
  /** False if the count ended at a limit or at an unavailable range, so that it is a lower bound. */
  readonly isComplete: boolean
}

export interface TenantCounts {
  readonly tenant: string
  /** Persistent sessions that have not expired, whether or not their clients are connected. */
  readonly sessions: BoundedCount
  /** Without topics that start with `$`. */
  readonly retainedTopics: BoundedCount
}

interface CountDeps {
  readonly gateway: Gateway
  readonly clock: Clock
}

export async function countTenant(tenant: string, deps: CountDeps): Promise<TenantCounts> {
  const inboxes = new Inboxes(boundedCaller('inbox.store', deps))
  const retained = new Retained(boundedCaller('retain.store', deps))
  const nowMs = deps.clock.wallMs()
  const limit = stateLimits.itemsMax
  const [sessions, retainedTopics] = await Promise.all([
    countPages(
      allPages((from) => inboxes.listSessions({ tenant, limit, from })),
      (page) => page.sessions?.filter(({ session }) => session && isResumable(session, nowMs)).length ?? 0,
    ),
    countPages(
      allPages((from) => retained.match({ tenant, filter: '#', limit, from })),
      (page) => page.messages?.length ?? 0,
    ),
  ])
  return { tenant, sessions, retainedTopics }
}

async function countPages<Page>(pages: AsyncIterable<Page>, sizeOf: (page: Page) => number): Promise<BoundedCount> {
  let count = 0
  try {
    for await (const page of pages) {
      count += sizeOf(page)
      if (count >= ITEMS_MAX) return { count: ITEMS_MAX, isComplete: false }
    }
    return { count, isComplete: true }
  } catch (thrown) {
    if (thrown instanceof KvError) return { count, isComplete: false }
    throw thrown
  }
}

/** The limits are enforced here, because one page can take many reads when ranges have no results. */
function boundedCaller(store: string, { gateway, clock }: CountDeps): StateCaller {
  const untilMs = clock.monotonicMs() + WITHIN_MS
  const deadline = { remainingMs: () => untilMs - clock.monotonicMs() }
  const caller = gatewayCaller(gateway, { store, clock, deadline, isInternal: true })
  let reads = 0
  let bytes = 0
  return {
    ...caller,
    async call(call) {
      if (++reads > READS_MAX || bytes >= BYTES_MAX || deadline.remainingMs() <= 0)
        throw new KvError('TryLater', 'the count has reached a limit')
      const reply = await caller.call({ ...call, consistency: 'stale' })
      bytes += reply.length
      return reply
    },
  }
}
