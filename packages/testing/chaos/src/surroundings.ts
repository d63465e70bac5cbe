/** What stands around the nodes of a run, so that it can be broken: networks, disks and clocks of their own. */
import { join } from 'node:path'
import { KvError } from '@base-kv/base'
import type { NodeSurroundings } from '@base-kv/cli'
import { SeparateNetworks, whyNoDisturbance, whyNoNetworks } from '@base-kv/test-kit'
import { FalseClocks, whyNoFalseClocks } from './false-clocks.ts'
import { OwnDisks, whyNoOwnDisks } from './own-disks.ts'
import { type Need, needOf, type ProfileName, profiles } from './schedule.ts'

/** Why this machine does not have it; null when it does. */
const whyWithout: Readonly<Record<Need, () => string | null>> = {
  networks: whyNoNetworks,
  links: () => whyNoNetworks() ?? whyNoDisturbance(),
  disks: whyNoOwnDisks,
  clocks: whyNoFalseClocks,
}

/**
 * What a profile would do and this machine does not allow: by need, a text with the reason.
 * @throws KvError BadConfig unless the profile takes what there is: a run without them would show nothing of what it is for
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

  /** Nothing keeps a process from ending any more. */
  letGo(): void {
    this.disks?.goOnForGood()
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

/** Two runs beside each other do not share one. */
const ownSubnet = (): string => `10.${100 + (process.pid % 100)}.${(process.pid >> 7) % 250}`
