/** Takes a consistent cut of a running cluster and writes it to a directory or a stream. */
import { isRetryableIfIdempotent, KvError, type RangeId, toKvError } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import { decodeState } from '@base-kv/range'
import type { RpcChannel } from '@base-kv/rpc'
import { directoryWriter } from './backup-directory.ts'
import type { BackupHeader, BackupWriter } from './backup-medium.ts'
import { BackupNodes } from './backup-nodes.ts'
import { type Cut, type CutOptions, release, takeCut } from './consistent-cut.ts'
import { type Manifest, type RangeEntry, rangeFileName } from './manifest.ts'
import { LENGTH_BYTES, type Progress, RangeChecker } from './range-checker.ts'

interface BackupOptions extends CutOptions {
  readonly endpoints: readonly string[]
  /** Time allowed for taking the cut. The transfer has no time limit. */
  readonly timeoutMs: number
}

interface BackupDeps {
  readonly openChannel: (address: string) => RpcChannel
  readonly progress: Progress
  readonly signal: AbortSignal
  /** The backup is written, but the cluster's metrics will not show it. */
  onUnrecorded?(): void
  /** The replicas of this range have diverged, so the leader's version, which the backup has, may be the wrong one. */
  onDiverged?(service: string, range: RangeId): void
}

/**
 * Durable when resolved. On failure, removes what it has written.
 * @throws KvError, and errors of the file system
 */
export async function createBackup(
  options: BackupOptions & { readonly directory: string },
  deps: BackupDeps,
): Promise<Manifest> {
  return writeBackup(await directoryWriter(options.directory), options, deps)
}

/** @throws KvError, and the errors of the writer */
export async function writeBackup(writer: BackupWriter, options: BackupOptions, deps: BackupDeps): Promise<Manifest> {
  const nodes = new BackupNodes(options.endpoints, deps.openChannel)
  try {
    const cut = await takeCut(nodes, options, deps.signal)
    const header = headerOf(cut)
    const manifest = { ...header, ranges: await download(cut, nodes, { writer, header }, deps) }
    await writer.finish(manifest)
    const complete = cut.services.filter((service) => cut.gaps.every((gap) => gap.service !== service))
    if (!(await nodes.record(cut.plan.leaders, complete))) deps.onUnrecorded?.()
    return manifest
  } catch (thrown) {
    await writer.discard()
    throw thrown
  } finally {
    nodes.close()
  }
}

function headerOf({ plan, services, gaps, takenAt, views }: Cut): BackupHeader {
  const encode = (key: Uint8Array): string => Buffer.from(key).toString('base64')
  const omitted = plan.services.filter((service) => !services.includes(service)).sort()
  const missing = gaps.map(({ service, boundary: { start, end } }) => ({
    service,
    start: start && encode(start),
    end: end && encode(end),
  }))
  return {
    cluster: plan.cluster,
    version: plan.version,
    takenAt: takenAt.toISOString(),
    overrides: Object.fromEntries(Object.entries(plan.overrides).map(([key, value]) => [key, encode(value)])),
    ranges: views.map(({ view }) => ({ service: view.service, id: view.rangeId as RangeId, bytes: view.dataBytes })),
    ...(omitted.length > 0 && { omitted }),
    ...(missing.length > 0 && { missing }),
  }
}

function hasDiverged(state: Uint8Array): boolean {
  try {
    return decodeState(state).replicasDiffer
  } catch (thrown) {
    // A cluster of a later release can be backed up, although this one cannot read its state.
    if (thrown instanceof KvError) return false
    throw thrown
  }
}

/** Reads from all nodes in parallel, one range at a time from each. */
async function download(
  { session, plan, views }: Cut,
  nodes: BackupNodes,
  { writer, header }: { readonly writer: BackupWriter; readonly header: BackupHeader },
  deps: BackupDeps,
): Promise<RangeEntry[]> {
  const failure = new AbortController()
  const signal = AbortSignal.any([deps.signal, failure.signal])
  const entries: RangeEntry[] = []
  const downloadRange = async (address: string, { service, rangeId }: v1.BackupView, index: number): Promise<void> => {
    signal.throwIfAborted()
    const checker = new RangeChecker()
    async function* checked(): AsyncGenerator<Uint8Array> {
      const request = v1.BackupReadRequest.encode({ session, service, rangeId }).finish()
      for await (const message of nodes.read(address, request, signal)) {
        const part = checker.add(message)
        if (part && 'state' in part && hasDiverged(part.state)) deps.onDiverged?.(service, rangeId as RangeId)
        yield message
        deps.progress(LENGTH_BYTES + message.length)
      }
    }
    await writer.writeRange(index, checked())
    entries[index] = { service, id: rangeId as RangeId, file: rangeFileName(index), ...checker.end() }
  }
  await writer.begin(header).catch((thrown: unknown) => failure.abort(thrown))
  await Promise.all(
    plan.leaders.map(async (node) => {
      try {
        for (const [index, { address, view }] of views.entries())
          if (address === node) await downloadRange(node, view, index)
      } catch (cause) {
        const hint = 'the backup has failed; run the command again'
        failure.abort(
          isRetryableIfIdempotent(cause)
            ? new KvError('TryLater', `the transfer from ${node} failed: ${toKvError(cause).message}`, { hint, cause })
            : cause,
        )
      }
      await release(nodes, session, [node])
    }),
  )
  signal.throwIfAborted()
  return entries
}
