/** node drain, undrain, decommission and can-stop. */
import { setTimeout as sleep } from 'node:timers/promises'
import { errorCodes, isRetryableIfIdempotent, KvError, ProgressTimer, toKvError } from '@base-kv/base'
import { clusterView, type NodeLifecycle } from '@base-kv/health'
import { type DataWork, dataWork } from '@base-kv/landscape'
import { callAdmin } from '../call-admin.ts'
import { chooseCoordinator, healthAt, withRepeatHint } from '../choose-coordinator.ts'
import { type ClientFlags, describeRanges, parseDuration } from '../client-options.ts'
import { localStopHint } from '../cluster/local-hint.ts'
import { escapeControls } from '../output/escape.ts'
import { parseFormat, print } from '../output/print.ts'
import { printWarning } from '../output/print-warning.ts'
import { SHOW_EVERY_MS, showProgress } from '../show-progress.ts'
import { warnOfTooFewNodes } from './accept-size.ts'

const POLL_MS = 500
const POLL_TIMEOUT = '10s'
const POLLS_PER_COORDINATOR = 20
const REQUEST_ATTEMPTS_MAX = 3

interface LifecycleFlags extends ClientFlags {
  readonly wait?: boolean
  readonly machine?: string
}

type Selection = { readonly node: string } | { readonly machine: string }

interface Progress {
  /** The names of the selected nodes, separated by commas. */
  readonly node: string
  readonly lifecycle: NodeLifecycle
  readonly replicas: number
  readonly done: boolean
  readonly waitingFor: string
  /** The nodes of an undrain that a recovery had declared lost. */
  readonly lost?: readonly string[]
}

const actions = {
  drain: { states: ['drained'], result: ['is drained and leads no range', 'are drained and lead no range'] },
  undrain: { states: ['active'], result: ['is back in service', 'are back in service'] },
  decommission: {
    states: ['decommissioning', 'decommissioned'],
    result: [
      'is decommissioned; it can be stopped and its data directory deleted',
      'are decommissioned; they can be stopped and their data directories deleted',
    ],
  },
}

/** @throws KvError unless there are either names or a machine */
function selectionOf(names: readonly string[], { machine }: LifecycleFlags): Selection {
  if (machine === undefined && names.length > 0) return { node: names.join() }
  if (machine !== undefined && names.length === 0) return { machine }
  throw new KvError('BadRequest', 'give either node names or --machine', {
    hint: '`base-kv node list` shows the nodes',
  })
}

const showNames = (node: string): string => node.replaceAll(',', ', ')

export async function changeLifecycle(
  action: keyof typeof actions,
  names: readonly string[],
  flags: LifecycleFlags,
): Promise<void> {
  const format = parseFormat(flags.output)
  const timeout = { timeoutMs: parseDuration(flags.timeout), isFixed: !flags.isTimeoutDefault }
  const timer = new ProgressTimer(timeout, () => performance.now())
  const { onWork } = showProgress()
  let { coordinator, progress } = await request(action, selectionOf(names, flags), flags)
  const { node: selected, lost = [] } = progress
  for (const name of lost)
    printWarning(
      `a recovery has declared ${name} lost, so its data is outdated; stop it and empty its data directory before you use it again`,
    )
  const node = showNames(selected)
  const areSeveral = selected.includes(',')
  for (let shown = '', polls = 1, copiesAskedMs = performance.now(); flags.wait && !progress.done; polls++) {
    if (progress.waitingFor !== shown)
      process.stderr.write(`${node}: waiting for ${escapeControls(progress.waitingFor)}\n`)
    shown = progress.waitingFor
    timer.reached(-progress.replicas)
    if (action === 'decommission' && performance.now() - copiesAskedMs >= SHOW_EVERY_MS) {
      const copies = await copiesOf(coordinator, selected.split(','))
      copiesAskedMs = performance.now()
      timer.observe(copies)
      onWork(copies)
    }
    if (timer.isOver()) {
      throw new KvError('DeadlineExceeded', `${node} ${areSeveral ? 'are' : 'is'} still waiting for ${shown}`, {
        hint: `the ${action} continues in the background; repeat the command to keep waiting, or see \`base-kv status\``,
      })
    }
    await sleep(POLL_MS)
    try {
      progress = await callAdmin(
        { ...coordinator, timeout: POLL_TIMEOUT },
        { path: '/node/progress', query: { node: selected } },
      )
    } catch (thrown) {
      if (!isRetryableIfIdempotent(thrown)) throw thrown
      polls = 0
    }
    // A coordinator that has been cut off keeps answering, but sees no more progress.
    if (polls % POLLS_PER_COORDINATOR === 0) coordinator = await chooseCoordinator(flags).catch(() => coordinator)
  }
  if (!actions[action].states.includes(progress.lifecycle)) {
    throw new KvError('BadVersion', `another request has made ${node} ${progress.lifecycle}`, {
      hint: 'see `base-kv status`',
    })
  }
  await print(format, {
    json: progress,
    table: () =>
      `${node} ${progress.done ? actions[action].result[Number(areSeveral)] : `${areSeveral ? 'are' : 'is'} waiting for ${progress.waitingFor}`}\n`,
    raw: () => `${progress.lifecycle}\n`,
  })
  if (action === 'decommission') await warnOfTooFewNodes(coordinator)
  if (action === 'undrain')
    await warnOfStoppedNodes(
      selected.split(',').filter((name) => !lost.includes(name)),
      coordinator,
    )
}

/** The copies of the ranges that one of these nodes holds, whichever replica sends them. */
async function copiesOf(coordinator: ClientFlags, names: readonly string[]): Promise<DataWork[]> {
  const { nodes = [], copies = [] } = (await healthAt(coordinator)) ?? {}
  const own = new Set(nodes.flatMap(({ name, stores }) => (names.includes(name) ? stores.map(({ id }) => id) : [])))
  const work: DataWork[] = []
  for (const service of new Set(copies.map((copy) => copy.service))) {
    const copied = copies.flatMap((copy) => (copy.service === service ? copy.range : []))
    const description = await describeRanges(coordinator, service, copied)
    if (!description) continue
    const held = clusterView(description).ranges.flatMap(({ id, voters, learners }) =>
      [...voters, ...learners].some(({ store }) => own.has(store)) ? id : [],
    )
    work.push(...dataWork(description, held))
  }
  return work
}

async function warnOfStoppedNodes(names: readonly string[], coordinator: ClientFlags): Promise<void> {
  const health = await healthAt(coordinator)
  if (!health) return
  for (const name of names)
    if (!health.nodes.some((node) => node.name === name && node.state !== 'down'))
      printWarning(`${name} is not reachable, so it adds no fault tolerance until you start it`)
}

/** The request is idempotent, so another node gets it if the coordinator fails. */
async function request(
  action: keyof typeof actions,
  selection: Selection,
  flags: LifecycleFlags,
): Promise<{ coordinator: ClientFlags; progress: Progress }> {
  for (let attempt = 1; ; attempt++) {
    const coordinator = await chooseCoordinator(flags)
    try {
      const call = { method: 'PUT', path: `/node/${action}`, body: selection } as const
      return { coordinator, progress: await callAdmin<Progress>(coordinator, call) }
    } catch (thrown) {
      const { code } = toKvError(thrown)
      if (attempt === REQUEST_ATTEMPTS_MAX || (code !== 'OutcomeUnknown' && code !== 'Unreachable'))
        throw withRepeatHint(thrown)
    }
  }
}

/** @returns the exit code */
export async function canStop(names: readonly string[], flags: LifecycleFlags): Promise<number> {
  const selection = selectionOf(names, flags)
  const format = parseFormat(flags.output)
  const deadlineMs = performance.now() + parseDuration(flags.timeout)
  const check = async () => callAdmin(await chooseCoordinator(flags), { path: '/node/can-stop', query: selection })
  let answer = await check()
  for (let shown = ''; flags.wait && !answer.canStop && performance.now() < deadlineMs; answer = await check()) {
    const [reason = ''] = answer.reasons
    if (reason !== shown) process.stderr.write(`waiting: ${escapeControls(reason)}\n`)
    shown = reason
    await sleep(POLL_MS)
  }
  const node = showNames(answer.node) + (answer.alsoStopped ? ` (with ${answer.alsoStopped.join(', ')})` : '')
  const verdict = answer.canStop ? `${node} can stop: every range keeps its quorum` : `${node} cannot stop now:`
  const hint = answer.hint ? [`hint: ${localStopHint(answer.hint, answer.downNode)}`] : []
  await print(format, {
    json: answer,
    table: () => `${[verdict, ...answer.reasons, ...hint].join('\n  ')}\n`,
    raw: () => `${answer.canStop}\n`,
  })
  return answer.canStop ? 0 : errorCodes.NotFound.exit
}
