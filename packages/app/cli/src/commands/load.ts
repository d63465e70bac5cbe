/** load: generates a workload, and shows how the balancers spread it. */
import { KvError, parseSizeBytes } from '@base-kv/base'
import type { KvClient } from '@base-kv/client'
import { callAdmin } from '../call-admin.ts'
import { type ClientFlags, parseDuration, withClient } from '../client-options.ts'
import { whole } from '../command.ts'
import { keyPatterns } from '../load/key-patterns.ts'
import { Workload, type WorkloadOptions } from '../load/workload.ts'
import { isTable, parseFormat, print } from '../output/print.ts'
import { pagedTable, table } from '../output/table.ts'
import type { NodeLoad } from './balancer-explain.ts'

const PROGRESS_MS = 5_000
const IN_FLIGHT_BYTES_MAX = 16 * 1_048_576
const DELETES_AT_ONCE = 256
/** Marks a prefix as belonging to this command. It sorts before the generated keys. */
const MARKER = '.base-kv-load'

type LoadFlags = ClientFlags &
  Record<
    'pattern' | 'rate' | 'duration' | 'keys' | 'reads' | 'valueSize' | 'concurrency' | 'moveEvery' | 'prefix',
    string
  > & { clean?: boolean }

/** @returns the exit code */
export async function load(flags: LoadFlags): Promise<number> {
  const format = parseFormat(flags.output)
  const options = parseOptions(flags)
  return withClient(flags, async (client) => {
    await checkPrefix(client, flags.prefix)
    if (flags.clean) {
      const deleted = await clean(client, flags.prefix)
      await print(format, { json: { deleted }, table: () => `deleted ${deleted} keys\n`, raw: () => `${deleted}\n` })
      return 0
    }
    await client.put(flags.prefix + MARKER, '')
    const workload = new Workload(options, client)
    const interrupted = new AbortController()
    const interrupt = () => interrupted.abort()
    process.once('SIGINT', interrupt)
    const progress = isTable(format) ? showProgress(workload, flags) : undefined
    const startMs = performance.now()
    await workload.run(interrupted.signal)
    progress?.stop()
    process.off('SIGINT', interrupt)
    const { reads, writes, errors, lastError } = workload
    const seconds = Math.max(1, Math.round(performance.now() - startMs)) / 1_000
    const json = {
      seconds,
      reads,
      writes,
      errors,
      perSecond: Math.round((reads + writes) / seconds),
      p50Ms: workload.latencyMs(50),
      p99Ms: workload.latencyMs(99),
    }
    const row = Object.values(json)
    await print(format, {
      json,
      table: () => table(['SECONDS', 'READS', 'WRITES', 'ERRORS', 'OPS/S', 'P50 MS', 'P99 MS'], [row]),
      raw: () => `${row.join('\t')}\n`,
    })
    if (lastError) throw lastError
    return interrupted.signal.aborted ? 130 : 0
  })
}

function parseOptions(flags: LoadFlags): WorkloadOptions {
  if (!Object.hasOwn(keyPatterns, flags.pattern)) {
    throw new KvError('BadRequest', `unknown pattern "${flags.pattern}"`, {
      hint: `use one of ${Object.keys(keyPatterns).join(', ')}`,
    })
  }
  if (flags.prefix === '')
    throw new KvError('BadRequest', '--prefix must not be empty', { hint: 'omit it to use the default' })
  const valueBytes = whole(String(parseSizeBytes(flags.valueSize) ?? flags.valueSize), '--value-size', 0, 1_048_576)
  return {
    prefix: flags.prefix,
    pickKey: keyPatterns[flags.pattern as keyof typeof keyPatterns]({
      keys: whole(flags.keys, '--keys', 1, 1e9),
      moveEveryMs: parseDuration(flags.moveEvery),
      random: Math.random,
    }),
    rate: whole(flags.rate, '--rate', 1, 1e6),
    durationMs: parseDuration(flags.duration),
    readShare: whole(flags.reads, '--reads', 0, 100) / 100,
    valueBytes,
    concurrency: Math.min(
      whole(flags.concurrency, '--concurrency', 1, 4_096),
      Math.floor(IN_FLIGHT_BYTES_MAX / valueBytes),
    ),
  }
}

/** @throws KvError BadRequest if the prefix holds keys that this command did not create */
async function checkPrefix(client: KvClient, prefix: string): Promise<void> {
  if (await client.get(prefix + MARKER)) return
  for await (const { key } of client.scan({ prefix, keysOnly: true, limit: 1 })) {
    // Another run may have just claimed the prefix.
    if (Buffer.from(key).toString() === prefix + MARKER) return
    throw new KvError('BadRequest', `the prefix "${prefix}" holds other data`, { hint: 'choose an unused --prefix' })
  }
}

/** Deletes only keys of the generated form, and the marker last. */
async function clean(client: KvClient, prefix: string): Promise<number> {
  const keys: Uint8Array[] = []
  const flush = () => Promise.all(keys.splice(0).map((key) => client.delete(key)))
  let deleted = 0
  for await (const { key } of client.scan({ prefix, keysOnly: true })) {
    if (!/^\d{9}$/.test(Buffer.from(key).toString().slice(prefix.length))) continue
    deleted++
    if (keys.push(key) === DELETES_AT_ONCE) await flush()
  }
  await flush()
  await client.delete(prefix + MARKER)
  return deleted
}

function showProgress(workload: Workload, flags: ClientFlags): { stop(): void } {
  const lines = pagedTable(['SECONDS', 'OPS/S', 'ERRORS', 'RANGES', 'KEYS/S BY LEADER'])
  let ticks = 0
  let done = 0
  let isStopped = false
  const show = async (): Promise<void> => {
    const total = workload.reads + workload.writes
    const row = [(++ticks * PROGRESS_MS) / 1_000, Math.round((1_000 * (total - done)) / PROGRESS_MS), workload.errors]
    done = total
    // The workload continues even if the caller may not use the admin API.
    const usage = await callAdmin<{ nodes: NodeLoad[]; ranges: unknown[] }>(flags, { path: '/store/load' }).catch(
      () => null,
    )
    const byNode = usage?.nodes.map(({ node, load }) => `${node}=${Math.round(load)}`).join(' ')
    if (!isStopped) process.stderr.write(lines([[...row, usage?.ranges.length, byNode]]))
  }
  const timer = setInterval(() => void show(), PROGRESS_MS)
  return {
    stop() {
      isStopped = true
      clearInterval(timer)
    },
  }
}
