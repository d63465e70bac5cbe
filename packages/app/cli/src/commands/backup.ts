/** The `backup` commands. */
import { tmpdir } from 'node:os'
import {
  type BackupSource,
  createBackup,
  fileError,
  type Manifest,
  type Progress,
  streamWriter,
  verifyBackup,
  writeBackup,
} from '@base-kv/backup'
import { formatSize, KvError, type RangeId, shortRangeId, showBytes } from '@base-kv/base'
import { checkScan } from '@base-kv/client/internal'
import { openChannel, tokenOptions } from '@base-kv/rpc'
import { type ClientFlags, clientOptions, parseDuration } from '../client-options.ts'
import { whole } from '../command.ts'
import { escapeOutput } from '../output/escape.ts'
import { type Answer, parseFormat, print, yamlText } from '../output/print.ts'
import { printError } from '../output/print-error.ts'
import { printWarning } from '../output/print-warning.ts'
import { memoryLimitBytes } from '../startup/memory-limit.ts'
import { endWhenReaderLeaves } from '../output/standard-output.ts'
import { table } from '../output/table.ts'
import { readStandardInput, takeStandardOutput } from './backup-pipes.ts'
import { exportLine } from './export-line.ts'
import { jsonLine, type SpanFlags, spanOf, writeOut } from './key-flags.ts'

const PROGRESS_INTERVAL_MS = 2_000

interface CreateFlags extends Omit<ClientFlags, 'service'> {
  readonly service?: readonly string[]
  readonly allowPartial?: boolean
}

interface RestoreFlags extends ClientFlags {
  readonly config?: string
  readonly processes?: string
  readonly nodes?: readonly string[]
  readonly id?: string
}

export async function create(
  directory: string,
  { service: named, allowPartial, ...flags }: CreateFlags,
): Promise<void> {
  const services = named && [...new Set(named)]
  const onUnrecorded = (): void => printWarning('no node recorded the backup, so the metrics do not show it')
  const onDiverged = (service: string, range: RangeId): void =>
    printWarning(
      `range ${shortRangeId(range)} of ${service} has diverged replicas; the backup has the leader's version, which may be wrong`,
    )
  const { endpoints, tls, token } = await clientOptions(flags)
  const credentials = { ...(tls ? { tls } : {}), ...tokenOptions(token) }
  const format = parseFormat(flags.output)
  const options = { endpoints, timeoutMs: parseDuration(flags.timeout), services, allowPartial }
  const isStream = directory === '-'
  const manifest = await interruptibly((signal) => {
    const dial = (address: string): ReturnType<typeof openChannel> => openChannel(address, credentials)
    const deps = { openChannel: dial, progress: progress('received', signal), signal, onUnrecorded, onDiverged }
    return isStream
      ? writeBackup(streamWriter(takeStandardOutput(signal)), options, deps)
      : createBackup({ ...options, directory }, deps)
  }).catch((thrown: unknown) => {
    if (!isStream) throw atPlace(directory, thrown)
    // The usual exit would wait for a reader that may never take the rest.
    return process.exit(printError(thrown))
  })
  const summary = summaryOf(manifest, directory, `backup written to ${isStream ? 'standard output' : directory}`)
  if (!isStream) await print(format, summary)
  // Standard output has the backup.
  else if (flags.output === 'yaml') process.stderr.write(await yamlText(summary.json))
  else process.stderr.write(flags.output === 'json' ? jsonLine(summary.json) : escapeOutput(summary.table()))
  warnOfGaps(manifest)
}

export async function verify(directory: string, flags: ClientFlags): Promise<void> {
  const format = parseFormat(flags.output)
  const manifest = await interruptibly((signal) =>
    verifyBackup(sourceOf(directory, signal), progress('verified', signal)),
  )
  await print(format, summaryOf(manifest, directory, 'the backup is intact'))
  warnOfGaps(manifest)
}

export async function restore(directory: string, flags: RestoreFlags): Promise<void> {
  const format = parseFormat(flags.output)
  const atMs = restoreTimeMs(flags)
  const { loadMachineConfig, readNodeList, restoreMachine } = await import('@base-kv/daemon')
  const local = loadMachineConfig({
    ...(flags.config === undefined ? {} : { file: flags.config }),
    env: process.env,
    overrides: { 'node.processes': flags.processes },
    memoryLimitBytes: memoryLimitBytes(),
    onWarning: printWarning,
  })
  const [config] = local
  const places = readNodeList(flags.nodes ?? [], local, printWarning)
  const cluster = atMs === undefined ? undefined : { nodes: [...places.keys()], places, atMs }
  let loadedBytes = 0
  const load = (bytes: number): void => void (loadedBytes += bytes)
  const manifest = await interruptibly((signal) =>
    restoreMachine(sourceOf(directory, signal), local, { verify: progress('read', signal), load }, cluster),
  )
  const names = local.map(({ node }) => node.name)
  const listed = names.filter((name) => places.has(name))
  const unlisted = names.filter((name) => !places.has(name))
  const outcome = cluster
    ? `restored the share of ${listed.join(', ')} (${formatSize(loadedBytes)}) into ${config.dataDir}; start the nodes when all are restored`
    : `restored into ${config.dataDir}; start ${config.node.name}, and the other nodes with empty data directories and bootstrap.expect 0`
  await print(format, summaryOf(manifest, directory, outcome))
  warnOfGaps(manifest)
  if (cluster && unlisted.length > 0)
    printWarning(`--nodes omits ${unlisted.join(', ')}, which will start empty and get replicas from the balancers`)
  if (!cluster && config.bootstrap.expect > 1) {
    printWarning(
      `bootstrap.expect is ${config.bootstrap.expect}; set it to 0 on the other nodes before they start, or they may bootstrap an empty cluster`,
    )
  }
}

/** @throws KvError BadRequest */
function restoreTimeMs({ nodes, id }: RestoreFlags): number | undefined {
  if (nodes === undefined && id === undefined) return undefined
  if (nodes === undefined || id === undefined) {
    throw new KvError('BadRequest', '--nodes and --id must be given together', {
      hint: 'run `date +%s` once, and give that number as --id on every node',
    })
  }
  return 1_000 * whole(id, '--id', 1, Number.MAX_SAFE_INTEGER)
}

export async function exportKeys(directory: string, flags: SpanFlags): Promise<void> {
  const { span } = checkScan(spanOf(flags))
  const { exportBackup } = await import('@base-kv/daemon')
  let count = 0
  endWhenReaderLeaves()
  const manifest = await interruptibly((signal) =>
    exportBackup(sourceOf(directory, signal), span, {
      progress: progress('read', signal),
      write(keys, takenAtMs) {
        signal.throwIfAborted()
        count += keys.length
        return writeOut(keys.map((key) => exportLine(key, takenAtMs)).join(''))
      },
    }),
  ).catch((thrown: unknown) => {
    throw atPlace(`${tmpdir()} (TMPDIR)`, thrown)
  })
  process.stderr.write(`exported ${count} ${count === 1 ? 'key' : 'keys'} as of ${manifest.takenAt}\n`)
  warnOfGaps(manifest)
}

const sourceOf = (directory: string, signal: AbortSignal): BackupSource =>
  directory === '-' ? readStandardInput(signal) : directory

/** The system's error for a full disk names no path. */
const atPlace = (place: string, thrown: unknown): unknown =>
  thrown instanceof KvError && thrown.code === 'NoSpace'
    ? new KvError('NoSpace', `the disk of ${place} is full`, { hint: thrown.hint, cause: thrown })
    : thrown

/** Runs `work`, and lets it clean up after SIGINT, SIGTERM or SIGHUP. */
async function interruptibly(work: (signal: AbortSignal) => Promise<Manifest>): Promise<Manifest> {
  // Backups and data directories are private to their owner.
  process.umask(0o077)
  const interrupt = new AbortController()
  const abort = (): void => interrupt.abort(new KvError('Cancelled', 'interrupted', { hint: 'run the command again' }))
  for (const name of ['SIGINT', 'SIGTERM']) process.once(name, abort)
  // Both the shell and the kernel may send it, and the second must not end the clean-up.
  process.on('SIGHUP', abort)
  try {
    return await work(interrupt.signal)
  } catch (thrown) {
    throw fileError(thrown)
  } finally {
    process.off('SIGHUP', abort)
  }
}

function summaryOf(
  manifest: Manifest,
  directory: string,
  outcome: string,
): Omit<Answer, 'table'> & { table(): string } {
  const { cluster, takenAt, ranges, omitted = [] } = manifest
  const missing = missingKeys(manifest)
  const services = [...new Set(ranges.map(({ service }) => service))].sort().map((name) => {
    const own = ranges.filter(({ service }) => service === name)
    const total = (field: 'keys' | 'bytes') => own.reduce((sum, range) => sum + range[field], 0)
    return { name, ranges: own.length, keys: total('keys'), bytes: total('bytes') }
  })
  const rows = services.map((service) => [service.name, service.ranges, service.keys, formatSize(service.bytes)])
  return {
    json: { directory, cluster, takenAt, services, complete: omitted.length + missing.length === 0, omitted, missing },
    table: () =>
      `cluster ${cluster} as of ${takenAt}\n${table(['SERVICE', 'RANGES', 'KEYS', 'SIZE'], rows)}${outcome}\n`,
    raw: () => `${directory}\n`,
  }
}

function warnOfGaps(manifest: Manifest): void {
  if (manifest.omitted) printWarning(`the backup omits ${manifest.omitted.join(', ')}`)
  for (const { service, startKey, endKey } of missingKeys(manifest)) {
    const span = `the keys from ${startKey ?? '(first)'} to ${endKey ?? '(last)'}`
    printWarning(`the backup lacks ${startKey === null && endKey === null ? 'all keys' : span} of ${service}`)
  }
}

function missingKeys({
  missing = [],
}: Manifest): { service: string; startKey: string | null; endKey: string | null }[] {
  const show = (key: string | null): string | null => key && showBytes(Buffer.from(key, 'base64'))
  return missing.map(({ service, start, end }) => ({ service, startKey: show(start), endKey: show(end) }))
}

function progress(verb: string, signal: AbortSignal): Progress {
  let total = 0
  let shownMs: number | undefined
  return (bytes) => {
    signal.throwIfAborted()
    total += bytes
    shownMs ??= performance.now()
    if (performance.now() - shownMs < PROGRESS_INTERVAL_MS) return
    shownMs = performance.now()
    process.stderr.write(`${verb} ${formatSize(total)}\n`)
  }
}
