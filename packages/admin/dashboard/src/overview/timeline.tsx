import { formatDuration } from '@base-kv/base'
import type { ClusterEvent } from '@base-kv/history'
import { usePoll } from '../api/hooks.ts'
import { READ_TIMEOUT_MS, request, storePath } from '../api/request.ts'
import type { DecisionHistory } from '../api/types.ts'
import { useCluster } from '../cluster.ts'
import { Badge, Empty, Loaded, Panel, Select, type Tone } from '../components/basics.tsx'
import { Reason } from '../components/command.tsx'
import { plural, time } from '../format.ts'
import { revealControls } from '../keys.ts'
import { linkTo, setParams } from '../route.ts'
import { type Row, timelineRows } from './timeline-rows.ts'

const tones: Record<ClusterEvent['kind'], Tone> = {
  down: 'bad',
  up: 'good',
  drain: 'info',
  undrain: 'info',
  decommission: 'info',
  removed: 'muted',
  unavailable: 'bad',
  election: 'warn',
  transfer: 'info',
  split: 'muted',
  merge: 'muted',
  move: 'muted',
}
/** A decision precedes its event by the time that gossip and sampling take. */
const DECIDED_WITHIN_MS = 15_000
const CLOCKS_DIFFER_MS = 1_000
/** Every node is asked for its decisions, so a burst of transfers must not cause a request for each. */
const REASONS_AGAIN_MS = 5_000
const options = ['', ...Object.keys(tones)].map((kind) => [kind, kind || 'all'] as const)

export function Timeline({ kind }: { kind: string }) {
  const { service, servedBy, nodes } = useCluster()
  const events = usePoll<ClusterEvent[]>(storePath(service, 'history/events'), 1_000)
  const lastTransfer = events.data?.findLast((event) => event.kind === 'transfer')
  const path = storePath(service, 'history/decisions')
  const log = usePoll<DecisionHistory | null>(path, 15_000, {
    read: async () => (lastTransfer ? request('GET', path, { timeoutMs: READ_TIMEOUT_MS }) : null),
    refreshOn: String(lastTransfer && Math.floor(lastTransfer.atMs / REASONS_AGAIN_MS)),
  })
  const transfers = log.data?.decisions.filter(
    ({ what, command }) => what === 'issue' && command?.kind === 'transferLeader',
  )
  const reasonOf = ({ atMs, range, node }: ClusterEvent): string | undefined =>
    transfers?.findLast(
      ({ at, command }) =>
        command?.kind === 'transferLeader' &&
        command.range === range &&
        command.target === nodes.find(({ name }) => name === node)?.store &&
        Date.parse(at) > atMs - DECIDED_WITHIN_MS &&
        Date.parse(at) < atMs + CLOCKS_DIFFER_MS,
    )?.reason
  return (
    <Panel
      title="Timeline"
      aside={
        <Select label="Events" value={kind} options={options} onChange={(value) => setParams({ events: value })} />
      }
    >
      <Loaded polled={events}>
        {(all) => {
          const shown = all.filter((event) => !kind || event.kind === kind)
          if (shown.length === 0)
            return (
              <Empty>
                {servedBy} has recorded no {kind} events.
              </Empty>
            )
          return (
            <ol class="list scroll" tabIndex={0}>
              {timelineRows(shown, nodes).map((row) => (
                // The oldest event is the key, so that an expanded row stays expanded as it grows.
                <Entry key={keyOf(row.at(-1) ?? row[0])} row={row} reasonOf={reasonOf} />
              ))}
            </ol>
          )
        }}
      </Loaded>
    </Panel>
  )
}

const keyOf = ({ atMs, range, message }: ClusterEvent): string => `${atMs} ${range} ${message}`

type ReasonOf = (transfer: ClusterEvent) => string | undefined

const Entry = ({ row: [latest, ...earlier], reasonOf }: { row: Row; reasonOf: ReasonOf }) => (
  <li>
    <time>{time(latest.atMs)}</time>
    <span class="tag">
      <Badge tone={tones[latest.kind]}>{latest.kind}</Badge>
    </span>
    <div class="grow">
      <Message event={latest} reasonOf={reasonOf} />
      {earlier.length > 0 && (
        <details>
          <summary>{plural(earlier.length, 'similar event')}</summary>
          {earlier.map((event) => (
            <p key={keyOf(event)}>
              <time>{time(event.atMs)}</time> <Message event={event} reasonOf={reasonOf} />
            </p>
          ))}
        </details>
      )}
    </div>
  </li>
)

function Message({ event, reasonOf }: { event: ClusterEvent; reasonOf: ReasonOf }) {
  const { kind, message, range, failover } = event
  const reason = kind === 'transfer' && reasonOf(event)
  return (
    <>
      {range ? (
        <a class="quiet" href={linkTo('ranges', { range })}>
          {revealControls(message)}
        </a>
      ) : (
        revealControls(message)
      )}
      {failover && (
        <small>
          Elected{' '}
          <b>
            {!range && 'up to '}
            {formatDuration(failover.ms)}
          </b>{' '}
          after {failover.wasIdle ? 'the idle range noticed the failure' : 'the last message of the old leader'}
        </small>
      )}
      {reason && (
        <small>
          <Reason text={reason} />
        </small>
      )}
    </>
  )
}
