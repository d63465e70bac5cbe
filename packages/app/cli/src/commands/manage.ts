/** range transfer, replicas, split, merge. */
import { compareKeys, KvError, showBytes, toKvError } from '@base-kv/base'
import {
  chosenPair,
  chosenRange,
  type SnapshotClient,
  parseBytes,
  type RangeSelector,
  type WorkListener,
} from '@base-kv/client/internal'
import { type ClusterView, clusterView } from '@base-kv/health'
import { versionNumber } from '@base-kv/landscape'
import type { v1 } from '@base-kv/protocol'
import { callAdmin } from '../call-admin.ts'
import { type ClientFlags, parseDuration, withClient } from '../client-options.ts'
import { names } from '../endpoints.ts'
import { printWarning } from '../output/print-warning.ts'
import { parseFormat, print } from '../output/print.ts'
import { boundaryCells, namesFor } from '../output/show-names.ts'
import { table } from '../output/table.ts'
import { pinOption } from '../pin-option.ts'
import { showProgress } from '../show-progress.ts'

type Range = v1.RangeDescriptor.$Properties

/** The longest that the client library accepts. */
const TIMEOUT_MS_MAX = 24 * 3_600_000
const VERSION_NOTE = '(VER is the version: it counts splits and merges, then other changes since)\n'

export async function transfer(flags: ClientFlags & RangeSelector & { to: string; pinFor?: string }): Promise<void> {
  const format = parseFormat(flags.output)
  await withClient(flags, async (client) => {
    const rangeId = await chosenRange(client, flags)
    const request = { rangeId, to: flags.to, ...pinOption(flags.pinFor) }
    const range = await client.transfer(request).catch(async (thrown: unknown): Promise<Range> => {
      const { reason, message } = toKvError(thrown)
      // A management reply has no field for the reason.
      if (reason !== 'alreadyLeader') throw thrown
      const now = clusterView(await client.describe({ rangeIds: [rangeId] })).ranges.find(({ id }) => id === rangeId)
      if (!now) throw thrown
      const body = { range: rangeId, kind: 'leader', durationMs: request.pinMs }
      await callAdmin(flags, { method: 'PUT', path: '/store/balancer/pins', body })
      printWarning(`${message}: only its pin was updated`)
      return { id: rangeId, startKey: now.startKey, endKey: now.endKey, verHigh: now.ver.high, verLow: now.ver.low }
    })
    await printRange(client, format, range)
  })
}

export async function replicas(
  flags: ClientFlags & RangeSelector & { voters: string; learners?: string },
): Promise<void> {
  const format = parseFormat(flags.output)
  const voters = names(flags.voters)
  if (voters.length === 0)
    throw new KvError('BadRequest', 'a range needs at least one voter', { hint: 'give --voters n1,n2,n3' })
  await withClient(flags, async (client) => {
    const rangeId = await chosenRange(client, flags)
    const target = { rangeId, voters, learners: names(flags.learners ?? '') }
    const range = await copying(client, rangeId, flags, (one, options) => one.changeReplicas({ ...target, ...options }))
    await printRange(client, format, range)
  })
}

export async function split(flags: ClientFlags & { key: string; range?: string; pinFor?: string }): Promise<void> {
  const format = parseFormat(flags.output)
  const key = parseBytes(flags.key)
  await withClient(flags, async (client) => {
    const { left, rightId } = await client.split({
      key,
      ...pinOption(flags.pinFor),
      ...(flags.range ? { rangeId: await chosenRange(client, { range: flags.range }) } : {}),
    })
    if (left.endKey && compareKeys(left.endKey, key) !== 0)
      printWarning(`the service keeps related keys together, so it split the range at "${showBytes(left.endKey)}"`)
    await printRange(client, format, left, rightId)
  })
}

export async function merge(flags: ClientFlags & { key?: string; left?: string; right?: string }): Promise<void> {
  const format = parseFormat(flags.output)
  await withClient(flags, async (client) => {
    const pair = await chosenPair(client, flags)
    if (!pair) {
      throw new KvError('BadRequest', 'merge requires the boundary key or both range IDs', {
        hint: 'give --key K, or --left ID --right ID',
      })
    }
    const range = await copying(client, pair.rightId, flags, (one, options) => one.merge({ ...pair, ...options }))
    await printRange(client, format, range)
  })
}

/**
 * Makes a change that may copy a range. The default timeout counts from the last progress. It grows to a second for each MiB
 * of the range, because the copy may first have to wait for others.
 */
async function copying(
  client: SnapshotClient,
  rangeId: string,
  flags: ClientFlags,
  change: (client: SnapshotClient, options: { timeoutMs?: number } & WorkListener) => Promise<Range>,
): Promise<Range> {
  const timeoutMs = parseDuration(flags.timeout)
  if (!flags.isTimeoutDefault) return change(client, { timeoutMs, ...showProgress() })
  const { ranges } = clusterView(await client.describe({ rangeIds: [rangeId] }))
  const bytes = ranges.find(({ id }) => id === rangeId)?.sizeBytes ?? 0
  const stallMs = Math.min(TIMEOUT_MS_MAX, Math.max(timeoutMs, Math.ceil((1_000 * bytes) / 2 ** 20)))
  return withClient({ ...flags, timeout: `${stallMs}ms` }, (one) => change(one, showProgress()))
}

/** Prints the changed range, with the version from the reply and the leader that the nodes report now. */
export async function printRange(
  client: SnapshotClient,
  format: ReturnType<typeof parseFormat>,
  range: Range,
  rightId?: string,
): Promise<void> {
  const ids = [range.id ?? '', ...(rightId === undefined ? [] : [rightId])]
  const view = clusterView(await client.describe({ rangeIds: ids }))
  const left = shown(view, range.id ?? '', { high: range.verHigh ?? 0, low: range.verLow ?? 0 })
  // Both halves of a split begin with the same version.
  const right = rightId === undefined ? undefined : shown(view, rightId, { high: left.verHigh, low: left.verLow })
  const show = namesFor(format, [...ids, ...view.ranges.map(({ id }) => id)])
  const boundary = (id: string) => {
    const known = id === range.id ? range : view.ranges.find((one) => one.id === id)
    return known ? boundaryCells(known) : [undefined, undefined]
  }
  const row = ({ id, verHigh, verLow, state, leader, voters, learners }: ReturnType<typeof shown>) => [
    show.range(id),
    ...boundary(id),
    `${verHigh}-${verLow}`,
    state,
    leader && show.members([leader]),
    show.members(voters),
    show.members(learners),
  ]
  await print(format, {
    json: right ? { ...left, right } : left,
    table: () =>
      table(
        ['RANGE', 'START', 'END', 'VER', 'STATE', 'LEADER', 'VOTERS', 'LEARNERS'],
        [left, ...(right ? [right] : [])].map(row),
        {
          optional: ['STATE'],
          truncated: ['START', 'END'],
        },
      ) + VERSION_NOTE,
    raw: () => `${left.ver}\n`,
  })
}

function shown(view: ClusterView, id: string, { high, low }: { readonly high: number; readonly low: number }) {
  const now = view.ranges.find((one) => one.id === id)
  const { leader = null, voters = [], learners = [], state = '' } = now ?? {}
  return { id, ver: versionNumber({ high, low }), verHigh: high, verLow: low, state, leader, voters, learners }
}
