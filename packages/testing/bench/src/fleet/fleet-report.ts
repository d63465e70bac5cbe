/** The tables of `--suite fleet`. */
import { columns, count, mb, type Table } from '../report.ts'
import type { BystanderFigures } from './bystander-thread.ts'
import type { PhaseResult } from './fleet-rig.ts'
import type { FleetResults } from './fleet-suite.ts'

const slowest = ({ slowestMs, failed }: BystanderFigures): string =>
  count(slowestMs) + (failed > 0 ? ` (${count(failed)} failed)` : '')

export const fleetTable = (phases: readonly PhaseResult[]): Table => [
  [
    'Phase',
    'Served',
    'Reconnects',
    'Seconds',
    'Broker memory',
    'Node memory',
    'Broker stall, ms',
    'Node stall, ms',
    'Slowest put, ms',
    'Slowest message, ms',
    'Election timeouts',
  ],
  ...phases.map((phase) => [
    phase.name,
    phase.served === undefined ? '-' : `${count(phase.served)} of ${count(phase.devices ?? 0)}`,
    count(phase.reconnects),
    phase.seconds.toFixed(1),
    mb(phase.brokerPeakBytes),
    mb(phase.nodePeakBytes),
    count(phase.brokerStallMs),
    count(phase.nodeStallMs),
    slowest(phase.puts),
    slowest(phase.messages),
    count(phase.electionTimeouts),
  ]),
]

export function fleetReport({ phases, baseline }: FleetResults): string {
  const text = (some: readonly PhaseResult[]): string => columns(fleetTable(some)).join('\n')
  return text(phases) + (baseline ? `\n\nBaseline ${baseline.version}\n${text(baseline.phases)}` : '')
}

/** Every device was served, and no call of a bystander failed. */
export const hasServedFleet = (phases: readonly PhaseResult[]): boolean =>
  phases.every(({ devices, served, puts, messages }) => served === devices && puts.failed + messages.failed === 0)
