/**
 * One run of the default balancers of a random service, with large data and partly full disks. No move may fill a disk beyond 90%,
 * the copying must end after each event, and a store that is gone or keeps crashing must lose the replicas for which others have room.
 */
import { builtInFactories } from '@base-kv/balancers'
import { configure, FactoryRegistry } from '@base-kv/runtime/internal'
import { commandText, ModelNodes, seededRandom, VirtualTime } from '@base-kv/test-kit'
import { DiskCluster } from './disk-cluster.ts'
import { type ClusterEvent, storeEvents, type StoreSite } from './events.ts'

const SERVICES = ['kv.store', 'inbox.store', 'retain.store', 'dist.worker']
const MINUTE_MS = 60_000
/** Longer than a cold merge or a dead store waits. */
const QUIET_MS = 12 * MINUTE_MS
const CONVERGENCE_MAX_MS = 180 * MINUTE_MS
const DISK_REPORT_MS = 10_000
/** Allows for rounding. */
const FILL_MAX = 0.900_001

/**
 * @param say receives every event and command as a line
 * @returns the first violation, or null
 */
export function runCopySeed(seed: number, say: (line: string) => void = () => {}): string | null {
  const random = seededRandom(seed)
  const time = new VirtualTime()
  const one = <T>(from: readonly T[]): T => from[random.below(from.length)] as T
  const note = (line: string): void => say(`${(time.monotonicMs() / 1_000).toFixed(1).padStart(8)} s  ${line}`)
  const setting = {
    service: SERVICES[seed % SERVICES.length] as string,
    stores: 3 + random.below(4),
    ranges: one([1, 5, 16]),
    bytes: one([0.25, 1.5, 3, 40]) * 2 ** 30,
    gossipMs: one([100, 1_500]),
    copyMs: one([1_000, 20_000, 300_000]),
  }
  say(JSON.stringify(setting))
  const model = new DiskCluster(setting, random)
  const { balancers } = configure(new FactoryRegistry(builtInFactories(2)), setting.service, { named: null })
  const violations: string[] = []
  let commandMs = 0
  const nodes: ModelNodes = new ModelNodes(
    model,
    { ...setting, balancers },
    {
      time,
      random,
      onLife: (n, lives) => note(lives ? `${n} comes` : `${n} is gone`),
      onEnd(command, result) {
        note(`${commandText(command)}${result.done ? '' : `: ${result.why}`}`)
        commandMs = time.monotonicMs()
        const full = [...model.stores.keys()].find((n) => model.fill(n) > FILL_MAX)
        if (full) violations.push(`a move filled the disk of ${full} to ${(100 * model.fill(full)).toFixed(1)}%`)
      },
    },
  )
  const reportDisks = (): void => {
    for (const n of model.measureDisks()) nodes.says(n)
    time.after(DISK_REPORT_MS, reportDisks)
  }
  reportDisks()
  const site: StoreSite = { model, nodes, random, note, zoneOf: () => undefined }
  const events = [...storeEvents, crashLoop(model, violations)]
  for (const event of [null, one(events), one(events)]) {
    if (event) note(`--- ${event.name}`)
    event?.happen(site)
    const deadlineMs = (commandMs = time.monotonicMs()) + CONVERGENCE_MAX_MS
    while (time.monotonicMs() < commandMs + QUIET_MS && violations.length === 0) {
      nodes.pass(MINUTE_MS)
      if (commandMs > deadlineMs) violations.push('the copying never ends')
    }
    violations.push(...unrepaired(model, setting.bytes))
    if (violations.length > 0) break
  }
  return violations[0] ?? null
}

/** The ranges that keep a lost voter, although another store has room for at least a part of them. */
function unrepaired(model: DiskCluster, bytes: number): string[] {
  const staying = [...model.stores].filter(([, { leaving }]) => leaving === 'no')
  const partBytes = Math.max(2 ** 28, bytes / Math.max(1, staying.length / 3) / 16)
  const roomy = staying.filter(([n]) => model.fill(n, partBytes) < 0.9)
  return model.ranges.flatMap(({ id, voters }) => {
    const live = voters.filter((n) => model.stores.has(n)).length
    const isRepairable = live < voters.length && 2 * live > voters.length && roomy.some(([n]) => !voters.includes(n))
    return isRepairable ? `range ${id} keeps a lost voter` : []
  })
}

const crashLoop = (model: DiskCluster, violations: string[]): ClusterEvent<StoreSite> => ({
  name: 'a store keeps crashing',
  isPlain: false,
  happen({ nodes, random }) {
    const stores = [...model.stores.keys()]
    const n = stores[random.below(stores.length)] as number
    for (let restarts = 0; restarts < 18; restarts++) {
      nodes.kill(n)
      nodes.pass(Math.min(5 * MINUTE_MS, 10_000 * 2 ** restarts))
      nodes.start(n)
      nodes.pass(10_000)
    }
    const roomy = stores.filter((other) => model.stores.get(other)?.leaving === 'no' && model.fill(other) < 0.4)
    const kept = model.ranges.find(
      ({ voters }) =>
        voters.includes(n) && voters.every((id) => stores.includes(id)) && roomy.some((id) => !voters.includes(id)),
    )
    if (kept) violations.push(`store ${n} keeps crashing, and is still a voter of range ${kept.id}`)
  },
})
