/** range recover: shows what may be lost, and requires the operator to name the stores that must never rejoin. */
import { createInterface } from 'node:readline/promises'
import { forService, KvError, shortRangeId } from '@base-kv/base'
import { chosenRange, type SnapshotClient } from '@base-kv/client/internal'
import {
  clusterView,
  confirmLost,
  lostMembers,
  nodeOrStore,
  prepareRecovery,
  type RangeView,
  type Recovery,
  recoveryRefusal,
  runRecovery,
  shortStore,
  soundReplicas,
  type StoreRef,
} from '@base-kv/health'
import { findStore } from '@base-kv/landscape'
import { type ClientFlags, givenTimeout, withClient } from '../client-options.ts'
import { names } from '../endpoints.ts'
import { parseFormat, print } from '../output/print.ts'
import { table } from '../output/table.ts'
import { asTyped } from '../program-name.ts'
import { showProgress } from '../show-progress.ts'
import { printRange } from './manage.ts'

export interface RecoverFlags extends ClientFlags {
  /** The surviving replica. */
  readonly node: string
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
  const { node: survivorName, ...flags } = given
  const { service = 'kv.store' } = flags
  const format = parseFormat(flags.output)
  if (flags.all && flags.range !== undefined) {
    throw new KvError('BadRequest', '--all and --range are mutually exclusive')
  }
  await withClient(flags, async (client) => {
    if (flags.all) return recoverAll(client, flags, survivorName)
    const id = await chosenRange(client, { range: flags.range })
    const recovery = await prepareRecovery(client, id, survivorName)
    const { survivor, lost } = recovery
    process.stderr.write(warning(recovery, service))
    confirmLost(lost, flags.lost === undefined ? await typed(lost) : names(flags.lost))
    const target = { rangeId: id, store: survivor, lost: lost.map(({ store }) => store) }
    await printRange(client, format, await client.recover({ ...target, ...givenTimeout(flags), ...showProgress() }))
  })
}

/** Recovers every range without a quorum whose most recent replica is on `survivor`, after a single confirmation. */
async function recoverAll(client: SnapshotClient, flags: Omit<RecoverFlags, 'node'>, survivor: string): Promise<void> {
  const { lost } = flags
  const format = parseFormat(flags.output)
  const description = await client.describe()
  const view = clusterView(description)
  const store = findStore(description, survivor)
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
  const progress = showProgress()
  const round = (ranges: readonly RangeView[]) =>
    ranges.map((range) => ({
      rangeId: range.id,
      store,
      lost: lostMembers(range).map((one) => one.store),
      ...givenTimeout(flags),
      ...progress,
    }))
  const isConfirmed = (range: RangeView): boolean =>
    recoveryRefusal(range, store) === null && lostMembers(range).every((ref) => missing.has(ref.store))
  await runRecovery(client, round(chosen), {
    // After a failure, an empty description ends the loop, so that the result is printed even if no node answers.
    describe: () => (failed.length > 0 ? Promise.resolve({ nodes: [], ranges: [] }) : client.describe()),
    plan: (now) => round(clusterView(now).ranges.filter(isConfirmed)),
    attempted(id, error) {
      if (!error) recovered.add(id)
      // NotFound: the left neighbour absorbed the range when it applied the rest of its log.
      else if (error.code !== 'NotFound') failed.push({ id, error: error.message })
    },
  })
  const count = recovered.size
  process.stderr.write(asTyped('This command covers one service. `base-kv status` shows whether others need it too.\n'))
  await print(format, {
    json: { recovered: count, failed },
    table: () =>
      [`${count} ranges recovered`, ...failed.map(({ id, error }) => `${shortRangeId(id)}: ${error}`), ''].join('\n'),
    raw: () => `${count}\n`,
  })
  if (failed.length > 0)
    throw new KvError('TryLater', `${failed.length} ranges were not recovered`, {
      hint: 'remove the cause if it persists, and repeat the command',
    })
}

function warning({ range, survivor, lost }: Recovery, service: string): string {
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
    `Range ${shortRangeId(range.id)} will be recovered from one replica.`,
    '',
    table(['', 'NODE', 'STORE', 'MEMBER', 'LAST INDEX', 'LAST TERM', 'APPLIED'], rows).trimEnd(),
    '',
    'Writes after the last index shown above will be lost, even if they were acknowledged.',
    neverReturn(lost),
    others.length > 0 ? `Other replicas, which will be rebuilt: ${others.map(({ node }) => node).join(', ')}.` : '',
    asTyped(
      forService(
        'Afterwards, the replica-count balancer adds replicas; if it is disabled, use `base-kv range replicas --range ID --voters LIST`.',
        service,
      ),
    ),
    '',
  ]
    .filter((line, at, all) => line !== '' || all[at - 1] !== '')
    .join('\n')
}

const neverReturn = (lost: readonly StoreRef[]): string =>
  lost.length > 0
    ? `These stores must never rejoin: ${lost.map(showLost).join(', ')}. Wipe them before restarting their nodes.`
    : ''

const showLost = ({ node, store }: StoreRef): string => (node === '?' ? store : `${node} (${shortStore(store)})`)
const toType = (lost: readonly StoreRef[]): string => lost.map(nodeOrStore).join(',')

async function typed(lost: readonly StoreRef[]): Promise<string[]> {
  if (lost.length === 0) return []
  if (!process.stdin.isTTY) {
    throw new KvError('BadRequest', 'the lost stores must be confirmed by name', {
      hint: `add --lost ${toType(lost)}`,
    })
  }
  const terminal = createInterface({ input: process.stdin, output: process.stderr })
  // Ctrl-C and Ctrl-D close the interface, which on older Node.js versions leaves the question pending.
  const closed = new AbortController()
  terminal.once('close', () => closed.abort())
  try {
    return names(await terminal.question(`Type their names to continue (${toType(lost)}): `, { signal: closed.signal }))
  } catch (cause) {
    process.stderr.write('\n')
    throw new KvError('Cancelled', 'the recovery was not confirmed', { hint: 'nothing was changed', cause })
  } finally {
    terminal.close()
  }
}
