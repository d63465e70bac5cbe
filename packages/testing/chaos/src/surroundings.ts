/** The infrastructure for a run's faults: a network, a disk and a clock for each node. */
import { join } from 'node:path'
import { KvError } from '@base-kv/base'
import type { NodeSurroundings } from '@base-kv/cli'
import { SeparateNetworks, whyNoDisturbance, whyNoNetworks } from '@base-kv/test-kit'
import { FalseClocks, whyNoFalseClocks } from './false-clocks.ts'
import { OwnDisks, whyNoOwnDisks } from './own-disks.ts'
import { type Need, needOf, type ProfileName, profiles } from './schedule.ts'

/** Why this machine lacks each kind, or null if it has it. */
const whyWithout: Readonly<Record<Need, () => string | null>> = {
  networks: whyNoNetworks,
  links: () => whyNoNetworks() ?? whyNoDisturbance(),
  disks: whyNoOwnDisks,
  clocks: whyNoFalseClocks,
}

/**
 * The reason for each need of the profile that this machine cannot meet.
 * @throws KvError BadConfig if the profile depends on
 * it, because the run would then prove nothing
 */
export function leftOut(profile: ProfileName, why = whyWithout): ReadonlyMap<Need, string> {
  const missing = new Map<Need, string>()
  for (const need of new Set(profiles[profile].flatMap((kind) => needOf(kind) ?? []))) {
    const reason = why[need]()
    const kinds = profiles[profile].filter((kind) => needOf(kind) === need)
    if (reason !== null) missing.set(need, `${kinds.join(', ')} (${reason})`)
  }
  if (missing.size === 0 || profile === 'all') return missing
  throw new KvError(
    'BadConfig',
    `this machine does not support profile ${profile}: ${[...missing.values()].join('; ')}`,
    {
      hint: 'use --profile all, which skips unsupported faults',
    },
  )
}

export class Surroundings implements NodeSurroundings, Disposable {
  readonly networks: SeparateNetworks | null
  readonly disks: OwnDisks | null
  readonly clocks: FalseClocks | null

  constructor(nodes: number, needs: ReadonlySet<Need>) {
    this.disks = needs.has('disks') ? new OwnDisks() : null
    this.clocks = needs.has('clocks') ? new FalseClocks() : null
    this.networks = needs.has('networks') || needs.has('links') ? new SeparateNetworks(nodes, ownSubnet()) : null
    this.networks?.plugInMachine()
  }

  get addresses(): readonly string[] {
    return this.networks?.addresses ?? []
  }

  within(number: number, folder: string): readonly string[] {
    this.disks?.mount(number, join(folder, 'data'))
    return [...(this.networks?.within(number) ?? []), ...(this.clocks?.within(number, folder) ?? [])]
  }

  /** Removes everything that could keep a process from exiting. */
  letGo(): void {
    this.disks?.thawAll()
  }

  stopped(areKept: boolean): void {
    if (areKept) this.disks?.keep()
    else this.disks?.[Symbol.dispose]()
  }

  [Symbol.dispose](): void {
    this.networks?.[Symbol.dispose]()
    this.disks?.[Symbol.dispose]()
  }
}

/** Concurrent runs get different subnets. */
const ownSubnet = (): string => `10.${100 + (process.pid % 100)}.${(process.pid >> 7) % 250}`
