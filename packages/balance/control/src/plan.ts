/** The plan for the whole cluster, from one evaluation on any store. It does not say when each command runs. */
import { type Boundary, compareStarts, type RangeId, type StoreId } from '@base-kv/base'
import { type Command, effectiveRoute, type Landscape, rangesOf } from '@base-kv/landscape'
import type { Decision } from '@base-kv/runtime/internal'

export interface Plan {
  readonly landscape: Landscape
  /** The ranges after all commands, in key order. */
  readonly expected: readonly ExpectedRange[]
  /** The most urgent first, each range at most once. */
  readonly commands: readonly PlannedCommand[]
  /** The balancers that have no command, and why. */
  readonly idle: readonly IdleBalancer[]
}

export interface ExpectedRange {
  /** Null for a range that a split will create. */
  readonly id: RangeId | null
  readonly boundary: Boundary
  readonly leader: StoreId
  readonly voters: readonly StoreId[]
  readonly learners: readonly StoreId[]
}

export interface PlannedCommand extends Pick<Decision, 'figures'> {
  /** Class name. */
  readonly balancer: string
  readonly command: Command
  readonly reason: string
}

export interface IdleBalancer extends Pick<Decision, 'figures'> {
  readonly balancer: string
  readonly reason: string
}

/** @param decisions of one evaluation of `landscape` */
export function planOf(landscape: Landscape, decisions: readonly Decision[]): Plan {
  const taken = new Set<RangeId>()
  const commands: PlannedCommand[] = []
  const idle = new Map<string, IdleBalancer>()
  for (const { balancer, verdict, command, reason, figures, obstacle } of decisions) {
    const why = { balancer, reason, ...(figures && { figures }) }
    if (command === null || verdict === 'disabled') {
      idle.set(balancer, verdict === 'disabled' ? { balancer, reason: obstacle } : why)
    } else if (verdict === 'suppressed') {
      if (!idle.has(balancer))
        idle.set(balancer, { ...why, reason: `range ${command.range}: ${reason}, but ${obstacle}` })
    } else if (!rangesOf(command).some((id) => taken.has(id))) {
      for (const id of rangesOf(command)) taken.add(id)
      commands.push({ ...why, command })
    }
  }
  return {
    landscape,
    expected: afterCommands(landscape, commands),
    commands,
    idle: [...idle.values()].filter(({ balancer }) => !commands.some((one) => one.balancer === balancer)),
  }
}

function afterCommands(landscape: Landscape, commands: readonly PlannedCommand[]): ExpectedRange[] {
  const expected = new Map<RangeId, ExpectedRange[]>()
  for (const { boundary, store, range } of effectiveRoute(landscape)) {
    const { voters, learners, nextVoters, nextLearners } = range.config
    const joint = nextVoters.length > 0 ? { voters: nextVoters, learners: nextLearners } : { voters, learners }
    const members = range.target ? { voters: range.target.voters, learners: range.target.learners } : joint
    // A stale range can appear in several pieces, between newer ranges.
    expected.set(range.id, [
      ...(expected.get(range.id) ?? []),
      { id: range.id, boundary, leader: store.id, ...members },
    ])
  }
  for (const { command } of commands) {
    const [range] = expected.get(command.range) ?? []
    if (range !== undefined) expected.set(command.range, changed(range, command, expected))
  }
  return [...expected.values()].flat().sort((a, b) => compareStarts(a.boundary.start, b.boundary.start))
}

function changed(
  range: ExpectedRange,
  command: Command,
  expected: Map<RangeId, readonly ExpectedRange[]>,
): ExpectedRange[] {
  const { start, end } = range.boundary
  switch (command.kind) {
    case 'changeReplicas': {
      const { voters, learners } = command
      // A removed leader picks its successor itself, so this is a guess.
      const leader = voters.includes(range.leader) ? range.leader : (voters[0] ?? range.leader)
      return [{ ...range, leader, voters, learners }]
    }
    case 'transferLeader':
      return [{ ...range, leader: command.target }]
    case 'split':
      return [
        { ...range, boundary: { start, end: command.key } },
        { ...range, id: null, boundary: { start: command.key, end } },
      ]
    case 'merge': {
      const [right] = expected.get(command.right.range) ?? []
      expected.delete(command.right.range)
      return [{ ...range, boundary: { start, end: right?.boundary.end ?? end } }]
    }
  }
}
