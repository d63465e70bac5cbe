/**
 * One run of complete nodes, real above their sockets and disks, with the real client library. The nodes discover each other,
 * bootstrap and balance under faults, which episodes interrupt. Then the faults end and the cluster must heal itself, or
 * a majority is lost and an operator must be able to recover it.
 */
import { sleep } from '@base-kv/base'
import type { SnapshotClient } from '@base-kv/client/internal'
import { must } from '../checkers/violation.ts'
import { missingReplica, replicasText } from '../stores/missing-replica.ts'
import type { StoresResult } from '../stores/run.ts'
import { Stage, type StageOptions } from '../stores/stage.ts'
import { closeConnections } from './episodes/closed-connections.ts'
import type { Episode, EpisodeDeps } from './episodes/episode.ts'
import { checkHealthy } from './episodes/healthy-cluster.ts'
import { lastingFaults } from './episodes/lasting-faults.ts'
import { chooseSurvivors, countUp, loseAllBut, recoverAndCheck } from './episodes/lost-majority.ts'
import { checkStatus, decommissionNodes, stopNodes } from './episodes/maintenance.ts'
import { sickNodes } from './episodes/sick-nodes.ts'
import { slowerNode } from './episodes/slower-node.ts'
import { stalledRead } from './episodes/stalled-read.ts'
import { Tools } from './episodes/tools.ts'
import { KeyProbe, showFailures } from './key-probe.ts'
import { RemoteOperator } from './remote-operator.ts'
import { Rig } from './rig.ts'
import { SteadyLoad } from './steady-load.ts'
import type { StartWorkload, Workload } from './workload.ts'

/** Balancers avoid a store that died twice within ten minutes, even if it is the only replacement for a dead one. */
const BOUNDS = { eventsMax: 3_000_000, recoveryMsMax: 12 * 60_000 }
const ANSWERED_WITHIN_MS = 60_000
/** How often a longer run checks its workload, and may have an episode. */
const POLL_MS = 10_000
const IDLE_POLL_MS = 250

const EPISODES: readonly Episode[] = [lastingFaults, lastingFaults, sickNodes, stopNodes, checkStatus]
/** Only the last episode removes nodes, because the nemesis counts on all of them to return. */
const LAST_EPISODES: readonly Episode[] = [
  ...EPISODES,
  lastingFaults,
  sickNodes,
  sickNodes,
  slowerNode,
  stalledRead,
  closeConnections,
  stopNodes,
  decommissionNodes,
]

const NAMED_EPISODES = {
  lastingFaults,
  sickNodes,
  slowerNode,
  stalledRead,
  closeConnections,
  stopNodes,
  checkStatus,
  decommissionNodes,
} as const
export type EpisodeName = keyof typeof NAMED_EPISODES | 'lostMajority'
export const episodeNames = [...Object.keys(NAMED_EPISODES), 'lostMajority'] as readonly EpisodeName[]

export interface NodesMode {
  readonly draw: StageOptions['draw']
  /** The service that the nodes host and the clients use. */
  readonly service: string
  readonly workload: StartWorkload
  /** Whether episodes interrupt the faults. They use the keys of kv.store. */
  readonly hasEpisodes: boolean
  /** Replaces the random choice of the last episode. Whether a majority is lost is part of the plan. */
  readonly episode?: keyof typeof NAMED_EPISODES
}

/** @param write receives the trace, line by line */
export async function runNodesSeed(
  seed: number,
  mode: NodesMode,
  write: ((line: string) => void) | null = null,
): Promise<StoresResult> {
  const stage = new Stage(seed, write, { ...BOUNDS, draw: mode.draw })
  const run = new NodesRun(new Rig(stage, mode.service), mode)
  const outcome = await stage.play(() => run.live())
  return { ...outcome, operations: run.operations }
}

class NodesRun {
  readonly #rig: Rig
  readonly #mode: NodesMode
  #workload: Workload | null = null
  #isIdle = false

  constructor(rig: Rig, mode: NodesMode) {
    this.#rig = rig
    this.#mode = mode
  }

  get operations(): number {
    return this.#workload?.operations ?? 0
  }

  /** @returns the recovery time */
  async live(): Promise<number> {
    const rig = this.#rig
    const { world, prng, nemesis } = rig
    await rig.start()
    const client = rig.openClient()
    const workload = await rig.complete('starting the clients', () => this.#mode.workload(rig, () => this.#pause()))
    this.#workload = workload
    const operator = new RemoteOperator(world, rig.guest, client, {
      someKey: () => workload.someKey(),
      isIdle: () => this.#isIdle,
    })
    rig.guest.begin(() => operator.begin())
    nemesis.begin()
    const episodes = this.#mode.hasEpisodes ? this.#episodeDeps(client) : null
    const { losesMajority = false } = world.plan
    if (losesMajority) rig.guest.begin(() => void countUp(rig, client, () => !world.calm))

    for (let leftMs = world.plan.faultyMs; leftMs > 0; leftMs -= POLL_MS) {
      await rig.wait(Math.min(leftMs, POLL_MS))
      workload.check()
      const isLast = leftMs <= POLL_MS
      if (!episodes || (isLast ? losesMajority : prng.chance(0.7))) continue
      {
        using _frozen = nemesis.freeze()
        const drawn = prng.pick(isLast ? LAST_EPISODES : EPISODES)
        await (isLast && this.#mode.episode ? NAMED_EPISODES[this.#mode.episode] : drawn)(episodes)
      }
      if (!isLast) await this.#undrain(episodes)
    }
    if (!losesMajority) {
      operator.stop()
      return this.#heal(workload, episodes)
    }
    const lost = loseAllBut(await chooseSurvivors(rig), rig)
    operator.stop()
    // An operation that ended after the recovery could see the writes that it lost as missing.
    await rig.complete('stopping the clients', async () => (client.close(), workload.abort?.()))
    await this.#verify(workload)
    await recoverAndCheck(lost, rig)
    return 0
  }

  #episodeDeps(client: SnapshotClient): EpisodeDeps {
    const rig = this.#rig
    const idle = (): Disposable => {
      this.#isIdle = true
      return { [Symbol.dispose]: () => void (this.#isIdle = false) }
    }
    const load: EpisodeDeps['load'] = (...args) => new SteadyLoad(rig, client, ...args)
    return { rig, probe: new KeyProbe(rig, client), tools: new Tools(rig, client), idle, load }
  }

  async #pause(): Promise<void> {
    const { guest, world } = this.#rig
    await sleep(guest.timers, guest.random.gap(world.plan.thinkMs))
    while (this.#isIdle) await sleep(guest.timers, IDLE_POLL_MS)
  }

  async #heal(workload: Workload, episodes: EpisodeDeps | null): Promise<number> {
    const rig = this.#rig
    const { world, stage } = rig
    world.trace.add('calm')
    rig.nemesis.stop()
    await rig.complete('stopping the clients', () => workload.stop())
    if (episodes) {
      await stage.until(ANSWERED_WITHIN_MS, () => rig.machines.every(({ up }) => up), 'all nodes start')
      await this.#undrain(episodes)
    }
    const recovery = await stage.recover(
      () => missingReplica(world, stage.ownership) ?? this.#missingVoter(),
      () => replicasText(world, stage.ownership),
    )
    if (episodes) {
      const failures = await episodes.probe.failures(ANSWERED_WITHIN_MS)
      must('progress', failures.size === 0, () => `the faults are over, but ${showFailures(failures)}`)
      await checkHealthy(episodes)
    }
    await this.#verify(workload)
    await stage.replicas.compare(world.machines)
    return recovery
  }

  /** Also cancels a decommission that has not finished. */
  async #undrain({ tools }: EpisodeDeps): Promise<void> {
    for (const node of [...tools.leaving]) if (!node.isGone) await tools.request('undrain', [node])
  }

  async #verify(workload: Workload): Promise<void> {
    const failed = await this.#rig.complete('the final checks', () =>
      workload.verify().catch((thrown: Error) => thrown),
    )
    if (failed) throw failed
    workload.check()
  }

  /** The balancers must restore missing voters. */
  #missingVoter(): string | null {
    const { machines, stage } = this.#rig
    const wanted = Math.min(stage.plan.votersPerRange ?? 3, machines.length)
    const ranges = machines.flatMap(({ up }) => up?.store?.describe().ranges ?? [])
    const short = ranges.find(
      ({ id, role, config }) => role === 'Leader' && stage.ownership.newest(id) && config.voters.length !== wanted,
    )
    return short ? `${wanted} voters of ${short.id}` : null
  }
}
