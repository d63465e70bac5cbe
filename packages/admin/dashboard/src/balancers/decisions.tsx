import { usePoll } from '../api/hooks.ts'
import { storePath } from '../api/request.ts'
import type { Decision, DecisionHistory, LoggedDecision } from '../api/types.ts'
import { useCluster } from '../cluster.ts'
import { Badge, Empty, Loaded, Panel, Select, type Tone } from '../components/basics.tsx'
import { CommandText, Reason } from '../components/command.tsx'
import { plural, time } from '../format.ts'
import { setParams } from '../route.ts'

const LISTED_MAX = 100
/** Decisions of any other kind changed nothing. A failed move is no alarm, because the balancer retries it. */
const outcomes: Record<string, Tone> = { done: 'good', failed: 'muted', refused: 'bad', broken: 'bad' }
const labels: Record<string, string> = {
  issue: 'started',
  backingOff: 'waiting to retry',
  idle: 'no move',
  elsewhere: 'left to another node',
  busy: 'waiting',
  stale: 'waiting',
  full: 'waiting',
  broken: 'balancer error',
  refused: 'invalid rule',
}

interface Naming {
  nameOf(className: string): string
}

/** Both responses grow with the cluster. */
const useIntervalMs = (): number => (useCluster().ranges.length > 500 ? 15_000 : 3_000)

export function Plan({ nameOf }: Naming) {
  const plan = usePoll<Record<'commands' | 'idle', Decision[]>>(
    storePath(useCluster().service, 'balancer/plan'),
    useIntervalMs(),
  )
  return (
    <Panel title="Plan" aside={plan.data && <small>{plural(plan.data.commands.length, 'pending move')}</small>}>
      <Loaded polled={plan}>
        {({ commands, idle }) =>
          commands.length + idle.length === 0 ? (
            <Empty>Nothing to move.</Empty>
          ) : (
            <ul class="list scroll" tabIndex={0}>
              {[...commands.slice(0, LISTED_MAX), ...idle].map(({ balancer, command, reason }, index) => (
                <li key={index}>
                  <span class="tag wide">{nameOf(balancer)}</span>
                  <div>
                    {command && <CommandText command={command} />}
                    <small>
                      <Reason text={reason} />
                    </small>
                  </div>
                </li>
              ))}
            </ul>
          )
        }
      </Loaded>
    </Panel>
  )
}

/** Gives each completed move the reason for which it was started. */
function withMotives(log: readonly LoggedDecision[]): LoggedDecision[] {
  const motives = new Map<string, string>()
  return log.map((entry) => {
    const command = JSON.stringify(entry.command)
    if (entry.what === 'issue') motives.set(command, entry.reason)
    return entry.what === 'done' ? { ...entry, reason: motives.get(command) ?? entry.reason } : entry
  })
}

export function DecisionLog({ nameOf, show }: Naming & { show: string }) {
  const log = usePoll<DecisionHistory>(storePath(useCluster().service, 'history/decisions'), useIntervalMs())
  const options = [
    ['', 'moves and errors'],
    ['all', 'all decisions'],
  ] as const
  return (
    <Panel
      title="Decision log"
      aside={<Select label="Show" value={show} options={options} onChange={(value) => setParams({ log: value })} />}
    >
      {log.data && log.data.unanswered.length > 0 && (
        <p class="note warn">No answer from {log.data.unanswered.join(', ')}: decisions made there are missing.</p>
      )}
      <Loaded polled={log}>
        {({ decisions, nodeNames }) => {
          const shown = withMotives(decisions)
            .filter(({ what }) => show === 'all' || what in outcomes)
            .slice(-LISTED_MAX)
            .reverse()
          if (shown.length === 0) return <Empty>No recent {show === 'all' ? 'decisions' : 'moves or errors'}.</Empty>
          return (
            <ol class="list scroll" tabIndex={0}>
              {shown.map(({ at, what, balancer, command, reason, skipped }, index) => (
                <li key={index}>
                  <time>{time(at)}</time>
                  <div class="grow">
                    {command && <CommandText command={command} nodeNames={nodeNames} />}
                    <small>
                      {nameOf(balancer)}: <Reason text={skipped ?? reason} />
                    </small>
                  </div>
                  <Badge tone={outcomes[what] ?? 'muted'}>{skipped ? 'skipped' : (labels[what] ?? what)}</Badge>
                </li>
              ))}
            </ol>
          )
        }}
      </Loaded>
    </Panel>
  )
}
