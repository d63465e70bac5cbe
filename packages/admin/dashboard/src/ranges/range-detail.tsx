import { formatDuration, shortRangeId } from '@base-kv/base'
import type { PlacedRange } from '@base-kv/history'
import { usePoll } from '../api/hooks.ts'
import { storePath } from '../api/request.ts'
import type { Explanation } from '../api/types.ts'
import { useCluster } from '../cluster.ts'
import { Badge, Empty, Key, Loaded, Panel } from '../components/basics.tsx'
import { CommandText, Reason } from '../components/command.tsx'
import { useCloseLink } from '../components/use-close-link.ts'
import { bytes, number } from '../format.ts'
import { linkTo, linkWith } from '../route.ts'
import { RangeActions } from './range-actions.tsx'

const tones = {
  ok: 'good',
  move: 'info',
  waiting: 'info',
  blocked: 'info',
  disabled: 'muted',
  suspended: 'bad',
} as const

export function RangeDetail({ id }: { id: string }) {
  const range = useCluster().rangesById.get(id)
  const close = useCloseLink()
  return (
    <Panel
      title="Range"
      aside={
        <a ref={close} href={linkWith({ range: '' })}>
          Close
        </a>
      }
    >
      {range ? (
        <>
          <Facts range={range} />
          <RangeActions range={range} />
          <h3>Why it is placed this way</h3>
          <Why id={id} />
        </>
      ) : (
        <Empty>Range {shortRangeId(id)} was not found. It may have been merged, or all its replicas may be down.</Empty>
      )}
    </Panel>
  )
}

const Facts = ({ range }: { range: PlacedRange }) => (
  <dl class="facts">
    <dt>ID</dt>
    <dd>
      <code>{shortRangeId(range.id)}</code>
    </dd>
    <dt>Full ID</dt>
    <dd>
      <code>{range.id}</code>
    </dd>
    <dt>Start key</dt>
    <dd>
      <Key value={range.startKey} charsMax={200} />
    </dd>
    <dt>End key</dt>
    <dd>
      <Key value={range.endKey} open="end" charsMax={200} />
    </dd>
    <dt>Leader</dt>
    <dd>
      {range.leader ?? (range.available ? 'not reported yet' : 'none')} (Raft term {range.term}){' '}
      {!range.available && <Badge tone="bad">unavailable</Badge>}
    </dd>
    <dt>Voters</dt>
    <dd>{range.voters.join(', ')}</dd>
    <dt>Learners</dt>
    <dd>{range.learners.join(', ') || 'none'}</dd>
    <dt>Usage</dt>
    <dd>
      {bytes(range.bytes)}, {number(range.load)} keys/s
    </dd>
  </dl>
)

function Why({ id }: { id: string }) {
  const why = usePoll<{ ranges: { balancers: Explanation[] }[] }>(
    storePath(useCluster().service, 'balancer/why', { range: id }),
    3_000,
  )
  return (
    <Loaded polled={why}>
      {({ ranges }) => (
        <ul class="list">
          {ranges[0]?.balancers.map(({ shortName, status, reason, command, nextAttemptInMs }) => (
            <li key={shortName}>
              <div class="grow">
                <a href={linkTo('balancers', { balancer: shortName })}>{shortName}</a>
                <p>
                  <Reason text={reason} />
                </p>
                {command && (
                  <small>
                    <CommandText command={command} />
                  </small>
                )}
                {nextAttemptInMs !== null && (
                  <small>Next attempt in {formatDuration(Math.ceil(nextAttemptInMs / 1_000) * 1_000)}</small>
                )}
              </div>
              <Badge tone={tones[status]}>{status}</Badge>
            </li>
          ))}
        </ul>
      )}
    </Loaded>
  )
}
