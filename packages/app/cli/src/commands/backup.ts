/** `backup create`, `backup verify` and `restore`. */
import { createBackup, fileError, type Manifest, type Progress, verifyBackup } from '@base-kv/backup/internal'
import { KvError, showBytes } from '@base-kv/base/internal'
import { openChannel, tokenOptions } from '@base-kv/rpc/internal'
import { type ClientFlags, clientOptions, parseDuration } from '../client-options.ts'
import { parseFormat, print } from '../output/print.ts'
import { printWarning } from '../output/print-warning.ts'
import { memoryLimitBytes } from '../startup/memory-limit.ts'
import { showBytesCount } from '../output/show-units.ts'
import { table } from '../output/table.ts'

const PROGRESS_INTERVAL_MS = 2_000

interface CreateFlags extends Omit<ClientFlags, 'store'> {
  readonly store?: string | readonly string[]
  readonly allowPartial?: boolean
}

export async function create(directory: string, { store, allowPartial, ...flags }: CreateFlags): Promise<void> {
  const services = store === undefined ? undefined : [...new Set([store].flat())]
  const onUnrecorded = (): void => printWarning('no node recorded the backup, so the metrics do not show it')
  const { endpoints, tls, token } = await clientOptions(flags)
  const credentials = { ...(tls ? { tls } : {}), ...tokenOptions(token) }
  await run(directory, flags, `backup written to ${directory}`, (signal) =>
    createBackup(
      { directory, endpoints, timeoutMs: parseDuration(flags.timeout), services, allowPartial },
      {
        openChannel: (address) => openChannel(address, credentials),
        progress: progress('received', signal),
        signal,
        onUnrecorded,
      },
    ),
  )
}

export const verify = (directory: string, flags: ClientFlags): Promise<void> =>
  run(directory, flags, 'the backup is intact', (signal) => verifyBackup(directory, progress('verified', signal)))

export async function restore(directory: string, flags: ClientFlags & { readonly config?: string }): Promise<void> {
  const { loadNodeConfig, restoreNode } = await import('@base-kv/daemon/internal')
  const config = loadNodeConfig({
    ...(flags.config === undefined ? {} : { file: flags.config }),
    env: process.env,
    memoryLimitBytes: memoryLimitBytes(),
    onWarning: printWarning,
  })
  const outcome = `restored into ${config.dataDir}; start ${config.node.name}, and the other nodes with empty data directories and bootstrap.expect 0`
  await run(directory, flags, outcome, (signal) =>
    restoreNode(directory, config, { verify: progress('verified', signal), load: progress('restored', signal) }),
  )
  if (config.bootstrap.expect > 1) {
    printWarning(
      `bootstrap.expect is ${config.bootstrap.expect}; set it to 0 on the other nodes before they start, or they may bootstrap an empty cluster`,
    )
  }
}

/** Runs `work`, lets it clean up after SIGINT or SIGTERM, and prints a summary of the backup. */
async function run(
  directory: string,
  flags: ClientFlags,
  outcome: string,
  work: (signal: AbortSignal) => Promise<Manifest>,
): Promise<void> {
  const format = parseFormat(flags.output)
  if (directory === '') throw new KvError('BadRequest', 'the directory name is empty', { hint: 'give a path' })
  // Backups and data directories are private to their owner.
  process.umask(0o077)
  const interrupt = new AbortController()
  for (const name of ['SIGINT', 'SIGTERM']) {
    process.once(name, () => interrupt.abort(new KvError('Cancelled', 'interrupted', { hint: 'nothing was changed' })))
  }
  const manifest = await work(interrupt.signal).catch((thrown: unknown) => {
    throw fileError(thrown)
  })
  const { cluster, takenAt, ranges, omitted = [] } = manifest
  const missing = missingKeys(manifest)
  const services = [...new Set(ranges.map(({ service }) => service))].sort().map((name) => {
    const own = ranges.filter(({ service }) => service === name)
    const total = (field: 'keys' | 'bytes') => own.reduce((sum, range) => sum + range[field], 0)
    return { name, ranges: own.length, keys: total('keys'), bytes: total('bytes') }
  })
  const rows = services.map((service) => [service.name, service.ranges, service.keys, showBytesCount(service.bytes)])
  await print(format, {
    json: { directory, cluster, takenAt, services, complete: omitted.length + missing.length === 0, omitted, missing },
    table: () =>
      `cluster ${cluster} as of ${takenAt}\n${table(['SERVICE', 'RANGES', 'KEYS', 'SIZE'], rows)}${outcome}\n`,
    raw: () => `${directory}\n`,
  })
  if (omitted.length > 0) printWarning(`the backup omits ${omitted.join(', ')}`)
  for (const { service, startKey, endKey } of missing) {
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
    process.stderr.write(`${verb} ${showBytesCount(total)}\n`)
  }
}
