/** Shows how far the nodes are with copying, verifying or compacting the ranges that a command waits for. */
import { formatSize, shortRangeId } from '@base-kv/base/internal'
import type { KvClient } from '@base-kv/client/internal'
import { type ClientFlags, withClient } from './client-options.ts'
import { escapeControls } from './output/escape.ts'

const INTERVAL_MS = 5_000
const DESCRIBE_TIMEOUT_MS = 2_000

interface Watched {
  /** Default: the service in the flags. */
  readonly services?: readonly string[]
  /** Default: all ranges. */
  readonly rangeIds?: readonly string[]
}

/** Settles as `work` does, and writes to stderr meanwhile. */
export async function showingProgress<T>(flags: ClientFlags, watched: Watched, work: Promise<T>): Promise<T> {
  const { services = [flags.store ?? 'kv.store'], rangeIds } = watched
  let isDone = false
  const show = async (store: string): Promise<void> => {
    // The command itself reports an unreachable cluster.
    const lines = await withClient({ ...flags, store }, (client) => progressLines(client, rangeIds)).catch(() => [])
    if (!isDone) for (const line of lines) process.stderr.write(`${escapeControls(`${store}: ${line}`)}\n`)
  }
  const timer = setInterval(() => new Set(services).forEach((service) => void show(service)), INTERVAL_MS)
  return work.finally(() => {
    isDone = true
    clearInterval(timer)
  })
}

async function progressLines(client: KvClient, rangeIds: Watched['rangeIds']): Promise<string[]> {
  const { nodes } = await client.describe({ timeoutMs: DESCRIBE_TIMEOUT_MS, ...(rangeIds && { rangeIds }) })
  const compactions = nodes.flatMap(({ store }) => {
    const bytes = store?.statistics?.['disk.compactedBytes']
    return bytes ? `${store?.node} has compacted ${formatSize(bytes)}` : []
  })
  const replicas = nodes.flatMap(({ store }) =>
    (store?.ranges ?? []).flatMap(({ id, statistics }) => {
      const { copiedBytes, verifiedBytes } = statistics ?? {}
      const [verb, bytes] = copiedBytes ? ['received', copiedBytes] : ['verified', verifiedBytes]
      return bytes ? `${store?.node} has ${verb} ${formatSize(bytes)} of range ${shortRangeId(id ?? '')}` : []
    }),
  )
  return [...replicas, ...compactions]
}
