/** Takes a consistent cut of a running cluster and streams it into a directory. */
import { existsSync } from 'node:fs'
import { open, readdir, rm, rmdir } from 'node:fs/promises'
import { join } from 'node:path'
import { isRetryableIfIdempotent, KvError, type RangeId, toKvError } from '@base-kv/base/internal'
import { v1 } from '@base-kv/protocol/internal'
import type { RpcChannel } from '@base-kv/rpc/internal'
import { makeDirectoryDurably, syncDirectory } from '@base-kv/storage/internal'
import { BackupNodes } from './backup-nodes.ts'
import { type Cut, type CutOptions, release, takeCut } from './consistent-cut.ts'
import { type Manifest, type RangeEntry, rangeFileName, writeManifest } from './manifest.ts'
import { type Progress, writeRangeFile } from './range-file.ts'

interface BackupOptions extends CutOptions {
  readonly directory: string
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
}

/** Durable when resolved. On failure, removes what it has written. @throws KvError, and errors of the file system */
export async function createBackup(options: BackupOptions, deps: BackupDeps): Promise<Manifest> {
  const { directory, endpoints } = options
  const existed = existsSync(directory)
  if (existed && (await readdir(directory)).some((name) => name !== 'lost+found')) {
    throw new KvError('BadRequest', `${directory} is not empty`, { hint: 'give a new or empty directory' })
  }
  await makeDirectoryDurably(directory)
  const nodes = new BackupNodes(endpoints, deps.openChannel)
  const created: string[] = []
  try {
    const cut = await takeCut(nodes, options, deps.signal)
    const ranges = await download(cut, nodes, { directory, created }, deps)
    const { cluster, version } = cut.plan
    const overrides = Object.fromEntries(
      Object.entries(cut.plan.overrides).map(([key, value]) => [key, Buffer.from(value).toString('base64')]),
    )
    const manifest = { cluster, version, takenAt: cut.takenAt.toISOString(), overrides, ranges, ...lacking(cut) }
    await syncDirectory(directory)
    await writeManifest(directory, manifest)
    const complete = cut.services.filter((service) => cut.gaps.every((gap) => gap.service !== service))
    if (!(await nodes.record(cut.plan.leaders, complete))) deps.onUnrecorded?.()
    return manifest
  } catch (thrown) {
    await Promise.allSettled(created.map((path) => rm(path)))
    if (!existed) await rmdir(directory).catch(() => {})
    throw thrown
  } finally {
    nodes.close()
  }
}

function lacking({ plan, services, gaps }: Cut): Pick<Manifest, 'omitted' | 'missing'> {
  const encode = (key: Uint8Array | null): string | null => key && Buffer.from(key).toString('base64')
  const omitted = plan.services.filter((service) => !services.includes(service)).sort()
  const missing = gaps.map(({ service, boundary: { start, end } }) => ({
    service,
    start: encode(start),
    end: encode(end),
  }))
  return { ...(omitted.length > 0 && { omitted }), ...(missing.length > 0 && { missing }) }
}

/** Reads from all nodes in parallel, one range at a time from each. Adds the path of each new file to `created`. */
async function download(
  { session, plan, views }: Cut,
  nodes: BackupNodes,
  { directory, created }: { readonly directory: string; readonly created: string[] },
  deps: BackupDeps,
): Promise<RangeEntry[]> {
  const failure = new AbortController()
  const signal = AbortSignal.any([deps.signal, failure.signal])
  const entries: RangeEntry[] = []
  const downloadRange = async (address: string, { service, rangeId }: v1.BackupView, index: number): Promise<void> => {
    signal.throwIfAborted()
    const name = rangeFileName(index)
    const file = await open(join(directory, name), 'wx', 0o600)
    created.push(join(directory, name))
    try {
      const request = v1.BackupReadRequest.encode({ session, service, rangeId }).finish()
      const chunks = nodes.read(address, request, signal)
      entries[index] = {
        service,
        id: rangeId as RangeId,
        file: name,
        ...(await writeRangeFile(file, chunks, deps.progress)),
      }
    } finally {
      await file.close()
    }
  }
  await Promise.all(
    plan.leaders.map(async (node) => {
      try {
        for (const [index, { address, view }] of views.entries())
          if (address === node) await downloadRange(node, view, index)
      } catch (cause) {
        const hint = 'no backup was written; run the command again'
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
