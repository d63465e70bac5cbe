/** A self-balancing cluster, driven by a script (testdata/README.md lists the steps). */
import { configure, FactoryRegistry, type Override } from '@base-kv/runtime/internal'
import {
  commandText,
  membersText,
  ModelCluster,
  ModelNodes,
  type ModelRange,
  reasonText,
  type ScriptCommand,
  seededRandom,
  VirtualTime,
} from '@base-kv/test-kit'
import { builtInFactories } from '../src/index.ts'

type Options = ScriptCommand['options']

const registry = new FactoryRegistry(builtInFactories(2))

export class ScriptedCluster {
  #time = new VirtualTime(0)
  #model = new ModelCluster(0)
  #nodes: ModelNodes | null = null
  #options: Options = {}
  #overrides = new Map<string, Override>()
  #lines: string[] = []

  /** @returns what the step prints */
  run({ name, words, options }: ScriptCommand): readonly string[] {
    const [first = ''] = words
    this.#lines = []
    switch (name) {
      case 'cluster':
        this.#begin(options)
        break
      case 'ranges':
        this.#addRanges(Number(first), options)
        break
      case 'start':
        this.#running().start(Number(first), options.zone)
        break
      case 'kill':
        this.#running().kill(Number(first))
        break
      case 'set':
        Object.assign(this.#model.stores.get(Number(first)) ?? {}, valuesOf(options))
        this.#running().says(Number(first))
        break
      case 'stick':
        this.#model.range(Number(first)).isStuck = true
        break
      case 'load':
        this.#load(this.#model.range(Number(first)), options)
        break
      case 'rules':
        this.#override(first, { rules: valuesOf(options) })
        break
      case 'enable':
      case 'disable':
        this.#override(first, { disable: name === 'disable' })
        break
      case 'pass':
        this.#running().pass(Number(first) * 1_000)
        break
      case 'plan':
        return this.#plan(Number(first))
      case 'status':
        return this.#model.ranges.map(rangeText)
      default:
        throw new Error('there is no such step')
    }
    return this.#lines
  }

  #begin(options: Options): void {
    this.#time = new VirtualTime(0)
    this.#model = new ModelCluster(0)
    this.#nodes = null
    this.#options = options
    this.#overrides = new Map()
    const zones = options.zones?.split(',')
    for (let n = 1; n <= Number(options.stores); n++) this.#model.addStore(n, zones?.[n - 1])
  }

  #addRanges(count: number, { voters = '1', learners = '', turn = 'no' }: Options): void {
    const members = (text: string) => (text === '' ? [] : text.split(',').map(Number))
    const turned = (text: string, i: number) =>
      turn === 'no' ? members(text) : members(text).map((n) => ((n - 1 + i) % this.#model.stores.size) + 1)
    this.#model.addRanges(
      count,
      (i) => turned(voters, i),
      (i) => turned(learners, i),
    )
  }

  /** The nodes start when time first advances. */
  #running(): ModelNodes {
    const { service = 'kv.store', gossip = '500', copy = '1000', coldForMs } = this.#options
    const balancers = configure(registry, service, { named: null }).balancers.map((one) =>
      coldForMs && one.factory.shortName === 'range-merge' ? { ...one, rules: { coldForMs: Number(coldForMs) } } : one,
    )
    this.#nodes ??= new ModelNodes(
      this.#model,
      { balancers, gossipMs: Number(gossip), copyMs: Number(copy) },
      {
        time: this.#time,
        random: seededRandom(1),
        onEnd: (command, result) => {
          const seconds = (this.#time.monotonicMs() / 1_000).toFixed(1)
          this.#lines.push(`${seconds} s: ${commandText(command)}${result.done ? '' : `: ${result.why}`}`)
        },
      },
    )
    return this.#nodes
  }

  #override(balancer: string, override: Partial<Override>): void {
    const found = registry.find(this.#options.service ?? 'kv.store', balancer)
    if (!found.found) throw new Error(`there is no balancer ${balancer}`)
    const { className } = found.factory
    this.#overrides.set(className, { rules: {}, ...this.#overrides.get(className), ...override })
    this.#running().overrides(this.#overrides)
  }

  #load(range: ModelRange, options: Options): void {
    const { density = 1, writes = 0, size = range.size } = valuesOf(options)
    range.size = size
    const load = {
      ioDensity: density,
      ioLatencyNanos: 1_000,
      avgLatencyNanos: 1_000,
      reads: 0,
      writes,
      bytes: 0,
      keys: 9,
      rate: writes / 5,
      sustainedRate: writes / 5,
      splitShare: 0.5,
    }
    const splitKey = options.key === undefined ? null : new TextEncoder().encode(options.key)
    range.hints = writes > 0 ? [{ type: 'kv_io_mutation', load, splitKey }] : []
    this.#running().changed(range)
  }

  /** As store `n` sees it, with reasons. */
  #plan(n: number): string[] {
    return this.#running()
      .controller(n)
      .plan()
      .map(({ verdict, command, reason, obstacle }) => {
        const what = command === null ? verdict : `${verdict}: ${commandText(command)}`
        return reasonText(`${what} (${[reason, obstacle].filter((text) => text !== '').join('; ')})`)
      })
  }
}

const valuesOf = (options: Options): Record<string, number> =>
  Object.fromEntries(
    Object.entries(options).map(([key, text]) => [key, (Number.isNaN(Number(text)) ? text : Number(text)) as number]),
  )

const rangeText = ({ id, leader, voters, learners, start, end }: ModelRange): string =>
  `${id} [${start}, ${end}) ${leader === 0 ? 'without a leader' : `led by ${leader}`}: ${membersText(voters, learners)}`
