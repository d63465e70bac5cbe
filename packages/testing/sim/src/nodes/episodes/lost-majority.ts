/**
 * Loses most nodes permanently at a random moment, and recovers as the hints say. Afterwards the ranges must cover all keys
 * exactly once, no key may be older than the survivors had it, and later writes must stay.
 */
import { compareEnds, compareStarts, contains, KvError, type RangeId, sleep, type StoreId } from '@base-kv/base'
import type { SnapshotClient } from '@base-kv/client/internal'
import { KvQuery } from '@base-kv/kv-store'
import { v1 } from '@base-kv/protocol'
import type { Range } from '@base-kv/range'
import { must } from '../../checkers/violation.ts'
import { actAs } from '../../process-time.ts'
import type { Machine } from '../../stores/machine.ts'
import { replicasText } from '../../stores/missing-replica.ts'
import { machineOf } from '../../stores/store-names.ts'
import { nameOf } from '../open-node.ts'
import { LETTERS, type Rig } from '../rig.ts'

/** A node that has just logged one of these is between two states, so it is the most interesting survivor. */
const CHANGES = ['installed a snapshot', 'installed a snapshot', 'split', 'merged', 'created a replica']
const CHANGE_WITHIN_MS = 4_000
const OUTAGE_MS_MAX = 5_000
const POLL_MS = 100
const ATTEMPTS_MAX = 4
const SETTLED_WITHIN_MS = 60_000
/** A recovery verifies the survivor's tables. That takes 41 s for the larger size. */
const TABLE_SIZES = [0, 0, 5 * 2 ** 30]

const counterOf = (letter: string): string => `${letter}/counter`

/** Increments one counter per letter in turn, so that the newer of two copies is known. */
export async function countUp({ guest, world }: Rig, client: SnapshotClient, isRunning: () => boolean): Promise<void> {
  for (let at = 0; isRunning(); at++) {
    void client.increment(counterOf(LETTERS.charAt(at % LETTERS.length))).catch(() => {})
    await sleep(guest.timers, guest.random.gap(world.plan.thinkMs / 2))
  }
}

/**
 * Runs until the moment of the loss.
 * @returns the survivors
 */
export async function chooseSurvivors(rig: Rig): Promise<Machine[]> {
  const { prng, machines, nemesis } = rig
  const [first = rig.prng.pick(machines), ...others] = prng.shuffled(machines)
  // With three survivors, some ranges keep their quorum.
  const survivors = [first, ...others.slice(0, others.length > 2 ? prng.pick([0, 1, 2, 2]) : 0)]
  // An outage leaves it with replicas of ranges that have changed since.
  if (prng.chance(0.8)) {
    using _frozen = nemesis.freeze()
    nemesis.heal(others)
    const peers = peersOf(first, rig)
    first.crash('an outage')
    if (survivors.length > 2 && peers.length > 0) {
      // Only its peers are lost, preferably just when one more range can do without them.
      const before = new Set(rangesWithout(peers, rig))
      const hasMoved = (): boolean => rangesWithout(peers, rig).some((id) => !before.has(id))
      for (let waited = 0; waited < OUTAGE_MS_MAX && !hasMoved(); waited += POLL_MS) await rig.wait(POLL_MS)
      return machines.filter((machine) => !peers.includes(machine))
    }
    await rig.wait(prng.between(1_000, OUTAGE_MS_MAX))
    if (prng.chance(survivors.length > 1 ? 0.7 : 0.1)) return survivors
    nemesis.heal(machines)
  }
  const change = prng.pick(CHANGES)
  let left = prng.pick([1, 1, 2])
  rig.onLog = (machine, message) => void (left -= Number(machine === first && message === change))
  await rig.wait(prng.between(0.2, 1) * CHANGE_WITHIN_MS, () => left <= 0)
  return survivors
}

/** The machines of the other members of the first range on a machine. */
function peersOf(machine: Machine, { machines }: Rig): Machine[] {
  const [range] = machine.up?.store?.ranges ?? []
  const numbers = range?.members.map(({ store }) => machineOf(store)) ?? []
  return machines.filter((one) => one !== machine && numbers.includes(one.number))
}

/** The ranges that have a majority of their voters on other machines. */
function rangesWithout(lost: readonly Machine[], rig: Rig): RangeId[] {
  const stays = (store: StoreId): boolean => !lost.some(({ number }) => number === machineOf(store))
  return rig.machines
    .flatMap(({ up }) => up?.store?.describe().ranges ?? [])
    .filter(({ role, config }) => role === 'Leader' && config.nextVoters.length === 0)
    .flatMap(({ id, config: { voters } }) => (voters.filter(stays).length > voters.length / 2 ? id : []))
}

export function loseAllBut(survivors: readonly Machine[], rig: Rig): Machine[] {
  const { world, stage, nemesis, prng } = rig
  const lost = rig.machines.filter((machine) => !survivors.includes(machine))
  world.trace.add('survivors', ...survivors.map(({ number }) => number))
  world.coverage.add('majorityLost')
  stage.replicas.loseHistory()
  const areReplaced = prng.chance(0.3)
  for (const machine of lost) {
    machine.isGone = !areReplaced
    machine.crash('lost')
    machine.wipe()
  }
  nemesis.stop()
  return lost
}

export async function recoverAndCheck(lost: readonly Machine[], rig: Rig): Promise<void> {
  const { prng, world, stage } = rig
  const text = (): string => replicasText(world, stage.ownership)
  await stage.until(SETTLED_WITHIN_MS, () => rig.machines.every(({ up }) => up), 'the survivors start')
  await rig.wait(prng.between(500, 6_000))
  const floors = new Map(Array.from(LETTERS, (letter) => [letter, survivingCount(counterOf(letter), rig)]))
  world.trace.add('surviving', JSON.stringify([...floors]), text())
  const tableBytes = prng.pick(TABLE_SIZES)
  if (tableBytes > 0) world.coverage.add('recoveredLargeTables')
  for (const machine of rig.machines) machine.tableBytes = tableBytes
  const outcome = await recover(lost, rig)
  for (const machine of rig.machines) machine.tableBytes = 0
  if (outcome === 'nothing left') return

  const client = await rig.complete('opening a client', async () => rig.openClient({ timeoutMs: 30_000 }))
  const forEach = (what: string, work: (letter: string) => Promise<unknown>) =>
    rig.complete(what, () => Promise.all(Array.from(LETTERS, work)))
  const counts = new Map<string, number>()
  await forEach('a write after the recovery', async (letter) => {
    counts.set(letter, await client.increment(counterOf(letter), 1_000_000))
  })
  for (const [letter, { floor, isInLoggedSplit }] of floors) {
    // A split discards its right half if the store has had that range before. The tools then report the keys as lost.
    if (isInLoggedSplit && outcome === 'recreated') continue
    const count = (counts.get(letter) ?? 0) - 1_000_000
    must('recovery keeps what survives', count >= floor, () => `${letter} went from ${floor} to ${count}${text()}`)
  }
  await stage.recover(() => (areTiled(rig) ? null : 'ranges that cover all keys exactly once'), text)
  // Splits raise versions, and a restart decides again which replica has each key.
  await rig.complete('the splits', async () => {
    for (const key of prng.shuffled(Array.from(LETTERS)).slice(0, 3)) await client.split({ key }).catch(() => {})
  })
  if (prng.chance(0.5)) rig.anyUp()?.crash('a restart after the recovery')
  const later = new Map<string, number>()
  await forEach('a read after the recovery', async (letter) => {
    later.set(letter, Number(await client.getText(counterOf(letter))))
  })
  for (const [letter, count] of counts)
    must('later writes stay', later.get(letter) === count, () => `${letter} went from ${count} to ${later.get(letter)}`)
}

/** Repeats `cluster recover` with what its answers ask for. */
async function recover(lost: readonly Machine[], rig: Rig): Promise<'recovered' | 'recreated' | 'nothing left'> {
  const { coverage, trace } = rig.world
  const names = new Set(lost.map(nameOf))
  let recreate: string[] = []
  for (let attempt = 1; ; attempt++, await rig.wait(1_000)) {
    const request = { lost: [...names], recreate, dryRun: false }
    const report = await rig.ask((admin) => admin.lifecycle().recover(request))
    const answer = report instanceof KvError ? `${report.message}; ${report.hint}` : JSON.stringify(report)
    trace.add('recover', JSON.stringify(request), answer)
    // A survivor that missed the whole bootstrap has nothing, and the operator is told to start again.
    if (
      /(?:never completed |has not been )bootstrap/.test(answer) &&
      !replicasOf(rig).some(({ confirmed }) => confirmed)
    )
      return 'nothing left'
    if (report instanceof KvError) {
      for (const name of /--lost: (.*)$/.exec(report.hint)?.[1]?.split(',') ?? []) names.add(name)
      // A node that never had a replica is not lost once it runs again, and may be unknown.
      const [, running, unknown] = /^node (\S+) is running$|^no node named "(.*)"$/.exec(report.message) ?? []
      if (names.delete(running ?? unknown ?? '')) attempt--
    } else {
      if (report.ranges.some(({ outcome }) => outcome === 'recovered')) coverage.add('rangeRecovered')
      if (report.recreated?.length) coverage.add('keysRecreated')
      if (report.incomplete?.length === 0) return recreate.length > 0 ? 'recreated' : 'recovered'
      if (report.unrecoverable.length > 0) recreate = [rig.service]
    }
    must('recovery ends', attempt < ATTEMPTS_MAX, () => `${answer}${replicasText(rig.world, rig.stage.ownership)}`)
  }
}

const replicasOf = ({ machines }: Rig): Range[] => machines.flatMap(({ up }) => [...(up?.store?.ranges ?? [])])

/** The highest value of a counter in the most recent replica of any range. */
function survivingCount(counter: string, rig: Rig): { readonly floor: number; readonly isInLoggedSplit: boolean } {
  const key = Buffer.from(counter)
  const newest = new Map<RangeId, Range>()
  for (const range of replicasOf(rig))
    if (range.applied > (newest.get(range.id)?.applied ?? 0)) newest.set(range.id, range)
  const found = { floor: 0, isInLoggedSplit: false }
  for (const range of newest.values()) {
    const process = rig.world.machines[machineOf(range.self.store)]?.up
    if (!process || !range.boundary || !contains(range.boundary, key)) continue
    // The replica must read the clock of its own process.
    actAs(process)
    const reply = range.query(KvQuery.get, v1.GetRequest.encode({ key }).finish()) as Uint8Array
    found.floor = Math.max(found.floor, Number(Buffer.from(v1.GetReply.decode(reply).value ?? []).toString()))
    found.isInLoggedSplit ||= range.admin.commitReshapes().splitKeys.some((split) => compareStarts(split, key) <= 0)
  }
  return found
}

function areTiled(rig: Rig): boolean {
  const led = replicasOf(rig).flatMap(({ isLeader, boundary }) => (isLeader && boundary ? boundary : []))
  led.sort((a, b) => compareStarts(a.start, b.start))
  const follows = led.every(({ start }, at) => {
    const before = led[at - 1]
    return before ? start !== null && compareEnds(before.end, start) === 0 : start === null
  })
  return follows && led.at(-1)?.end === null
}
