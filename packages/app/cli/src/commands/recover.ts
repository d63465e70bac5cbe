/** range recover: says what may be lost and who must never return, and wants those named before it goes on. */
import { createInterface } from 'node:readline/promises'
import { setTimeout as sleep } from 'node:timers/promises'
import { KvError, toKvError } from '@base-kv/base'
import {
  chosenRange,
  clusterView,
  confirmLost,
  findStore,
  type KvClient,
  lostMembers,
  nodeOrStore,
  prepareRecovery,
  type RangeView,
  type Recovery,
  recoveryRefusal,
  shortStore,
  soundReplicas,
  type StoreRef,
} from '@base-kv/client'
import { type ClientFlags, withClient } from '../client-options.ts'
import { parseFormat, print } from '../output/print.ts'
import { table } from '../output/table.ts'
import { names, printRange } from './manage.ts'

export interface RecoverFlags extends ClientFlags {
  readonly service?: string
  readonly range?: string
  readonly all?: boolean
  readonly acceptDataLoss?: boolean
  readonly lost?: string
}

export async function recover(given: RecoverFlags): Promise<void> {
  if (!given.acceptDataLoss) {
    throw new KvError('BadRequest', 'recovery may lose writes that only the lost replicas had', {
      hint: 'pass --accept-data-loss if they are permanently lost',
    })
  }
  // `--store` names the replica to go on with here, not a service.
  const { store: wanted = '', service = 'kv.store', ...rest } = given
  const flags = { ...rest, store: service }
  const format = parseFormat(flags.output)
  if (flags.all && flags.range !== undefined) {
    throw new KvError('BadRequest', '--all and --range are mutually exclusive')
  }
  await withClient(flags, async (client) => {
    if (flags.all) return recoverAll(client, { survivor: wanted, lost: flags.lost, format })
    const id = await chosenRange(client, { range: flags.range })
    const recovery = await prepareRecovery(client, id, wanted)
    const { survivor, lost } = recovery
    process.stderr.write(warning(recovery))
    confirmLost(lost, flags.lost === undefined ? await typed(lost) : names(flags.lost))
    const recovered = await client.recover({ rangeId: id, store: survivor, lost: lost.map(({ store }) => store) })
    await printRange(client, format, recovered)
  })
}

/** Ranges under way at once. */
const AT_ONCE = 16

/** Each range that lost its quorum and has nowhere more than at `survivor`. The lost are named once for all. */
async function recoverAll(
  client: KvClient,
  { survivor, lost, format }: { survivor: string; lost: string | undefined; format: ReturnType<typeof parseFormat> },
): Promise<void> {
  const picture = await client.describe()
  const view = clusterView(picture)
  const store = findStore(picture, survivor)
  const chosen = view.ranges.filter((range) => !range.leader && recoveryRefusal(range, store) === null)
  const others = view.ranges.filter((range) => !range.leader && !chosen.includes(range))
  for (const range of others) process.stderr.write(`skipped: ${recoveryRefusal(range, store)?.message ?? ''}\n`)
  if (chosen.length === 0) throw new KvError('BadRequest', `no range can be recovered at ${survivor}`)
  const missing = new Map(chosen.flatMap(lostMembers).map((ref) => [ref.store, ref]))
  const named = [...missing.values()].sort((a, b) => (nodeOrStore(a) < nodeOrStore(b) ? -1 : 1))
  process.stderr.write(`${chosen.length} ranges will be recovered from their replicas on ${survivor}.\n`)
  process.stderr.write(`Writes held only by the lost replicas will be lost.\n${neverReturn(named)}\n`)
  confirmLost(named, lost === undefined ? await typed(named) : names(lost))
  const recovered = new Set<string>()
  const failed: { id: string; error: string }[] = []
  const recoverOne = async (range: RangeView): Promise<void> => {
    const { id } = range
    try {
      await client.recover({ rangeId: id, store, lost: lostMembers(range).map((one) => one.store) })
      recovered.add(id)
    } catch (thrown) {
      const { code, message } = toKvError(thrown)
      // Its left neighbour had taken it over, and knew that only once it was recovered itself.
      if (code !== 'NotFound') failed.push({ id, error: message })
    }
  }
  for (let next = chosen; next.length > 0; next = await halvesOf(client, { recovered, store, missing })) {
    const waiting = [...next]
    const worker = async (): Promise<void> => {
      for (let range = waiting.shift(); range; range = waiting.shift()) await recoverOne(range)
    }
    await Promise.all(Array.from({ length: AT_ONCE }, worker))
    if (failed.length > 0) break
  }
  const count = recovered.size
  await print(format, {
    json: { recovered: count, failed },
    table: () => [`${count} ranges recovered`, ...failed.map(({ id, error }) => `${id}: ${error}`), ''].join('\n'),
    raw: () => `${count}\n`,
  })
  if (failed.length > 0) throw new KvError('TryLater', `${failed.length} ranges were not recovered`, { hint: 'again' })
}

const APPLIED_WITHIN_MS = 10_000
const POLL_MS = 50

/**
 * Only a recovered replica applies all that its log holds. A split among that makes one more range, whose other replicas are
 * lost too. @returns those
 */
async function halvesOf(
  client: KvClient,
  {
    recovered,
    store,
    missing,
  }: { recovered: ReadonlySet<string>; store: string; missing: ReadonlyMap<string, StoreRef> },
): Promise<RangeView[]> {
  const deadline = performance.now() + APPLIED_WITHIN_MS
  for (;;) {
    const { ranges } = clusterView(await client.describe())
    const isApplied = ({ leader, replicas }: RangeView): boolean =>
      leader !== null && replicas.every(({ appliedIndex, lastIndex }) => appliedIndex === lastIndex)
    const areApplied = ranges.every((range) => !recovered.has(range.id) || isApplied(range))
    if (areApplied || performance.now() > deadline) {
      return ranges.filter(
        (range) => recoveryRefusal(range, store) === null && lostMembers(range).every((ref) => missing.has(ref.store)),
      )
    }
    await sleep(POLL_MS)
  }
}

function warning({ range, survivor, lost }: Recovery): string {
  const replicas = soundReplicas(range)
  const rows = replicas.map((one) => [
    one.store === survivor ? '→' : '',
    one.node,
    shortStore(one.store),
    one.member,
    one.lastIndex,
    one.lastTerm,
    one.appliedIndex,
  ])
  const others = replicas.filter(({ store }) => store !== survivor)
  return [
    `Range ${range.id} will be recovered from one replica.`,
    '',
    table(['', 'NODE', 'STORE', 'MEMBER', 'LAST INDEX', 'LAST TERM', 'APPLIED'], rows).trimEnd(),
    '',
    'Writes after the last index shown above will be lost, even if they were acknowledged.',
    neverReturn(lost),
    others.length > 0 ? `Other replicas, which will be rebuilt: ${others.map(({ node }) => node).join(', ')}.` : '',
    'Afterwards, add replicas with `base-kv range replicas`.',
    '',
  ]
    .filter((line, at, all) => line !== '' || all[at - 1] !== '')
    .join('\n')
}

const neverReturn = (lost: readonly StoreRef[]): string =>
  lost.length > 0
    ? `These stores must never rejoin: ${lost.map(showLost).join(', ')}. Wipe them before restarting their nodes.`
    : ''

const showLost = (ref: StoreRef): string => (ref.node === '?' ? ref.store : `${ref.node} (${ref.store})`)
const toType = (lost: readonly StoreRef[]): string => lost.map(nodeOrStore).join(',')

async function typed(lost: readonly StoreRef[]): Promise<string[]> {
  if (lost.length === 0) return []
  if (!process.stdin.isTTY) {
    throw new KvError('BadRequest', 'the lost stores must be confirmed by name', {
      hint: `add --lost ${toType(lost)}`,
    })
  }
  const terminal = createInterface({ input: process.stdin, output: process.stderr })
  try {
    return names(await terminal.question(`Type their names to continue (${toType(lost)}): `))
  } finally {
    terminal.close()
  }
}
