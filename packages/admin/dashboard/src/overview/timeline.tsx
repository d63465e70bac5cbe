import type { ClusterEvent } from '@base-kv/history'
import { usePoll } from '../api/hooks.ts'
import { storePath } from '../api/request.ts'
import { useCluster } from '../cluster.ts'
import { Badge, Empty, Loaded, Panel, Select, type Tone } from '../components/basics.tsx'
import { time } from '../format.ts'
import { linkTo, setParams } from '../route.ts'

const tones: Record<ClusterEvent['kind'], Tone> = {
  down: 'bad',
  up: 'good',
  unavailable: 'warn',
  election: 'info',
  split: 'muted',
  merge: 'muted',
  move: 'muted',
}
const options = ['', ...Object.keys(tones)].map((kind) => [kind, kind || 'all'] as const)

export function Timeline({ kind }: { kind: string }) {
  const { service, servedBy } = useCluster()
  const events = usePoll<ClusterEvent[]>(storePath(service, 'history/events'), 1_000)
  return (
    <Panel
      title="Timeline"
      aside={
        <Select label="Events" value={kind} options={options} onChange={(value) => setParams({ events: value })} />
      }
    >
      <Loaded polled={events}>
        {(all) => {
          const shown = all.filter((event) => !kind || event.kind === kind).reverse()
          if (shown.length === 0)
            return (
              <Empty>
                {servedBy} has recorded no {kind} events.
              </Empty>
            )
          return (
            <ol class="list scroll" tabIndex={0}>
              {shown.map((event) => (
                <Entry key={`${event.atMs} ${event.range} ${event.message}`} event={event} />
              ))}
            </ol>
          )
        }}
      </Loaded>
    </Panel>
  )
}

const Entry = ({ event: { atMs, kind, message, range } }: { event: ClusterEvent }) => (
  <li>
    <time>{time(atMs)}</time>
    <span class="tag">
      <Badge tone={tones[kind]}>{kind}</Badge>
    </span>
    {range ? (
      <a class="quiet" href={linkTo('ranges', { range })}>
        {message}
      </a>
    ) : (
      <span>{message}</span>
    )}
  </li>
)
