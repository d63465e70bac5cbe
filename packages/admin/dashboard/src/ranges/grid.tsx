import { shortRangeId } from '@base-kv/base'
import type { PlacedNode, PlacedRange, ReplicaLag } from '@base-kv/history'
import { useCluster } from '../cluster.ts'
import { Badge, Key } from '../components/basics.tsx'
import { bytes, compact, number } from '../format.ts'
import { linkWith } from '../route.ts'

const WIDE_COLUMNS_MAX = 12
const marks = { leader: '★', voter: '●', learner: '◇', down: '✕' }

interface GridProps {
  readonly rows: readonly PlacedRange[]
  readonly lags: readonly ReplicaLag[]
  readonly selected: string | undefined
}

export function Grid({ rows, lags, selected }: GridProps) {
  const { nodes } = useCluster()
  const lagOf = new Map(lags.map((lag) => [`${lag.range} ${lag.store}`, lag]))
  return (
    <div class={`scroll grid ${nodes.length > WIDE_COLUMNS_MAX ? 'dense' : ''}`}>
      <table>
        <thead>
          <tr>
            <th>Start key</th>
            <th class="range-id">Range</th>
            <th class="number">Size</th>
            <th class="number">Keys/s</th>
            {nodes.map(({ store, name, zone, up }) => (
              <th key={store} class="cell">
                <small>{zone}</small>
                {up ? name : <Badge tone="bad">{name}</Badge>}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.map((range) => (
            <tr key={range.id} aria-current={range.id === selected}>
              <th scope="row">
                <a href={linkWith({ range: range.id })}>
                  <Key value={range.startKey} />
                </a>{' '}
                {!range.available && <Badge tone="bad">unavailable</Badge>}
              </th>
              <td class="range-id">
                <code title={range.id}>{shortRangeId(range.id)}</code>
              </td>
              <td class="number">{bytes(range.bytes)}</td>
              <td class="number">{compact(range.load)}</td>
              {nodes.map((node) => {
                const role = roleOf(range, node)
                return (
                  <td key={node.store} class="cell">
                    {role && <Replica node={node} role={role} lag={lagOf.get(`${range.id} ${node.store}`)} />}
                  </td>
                )
              })}
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  )
}

function roleOf({ leader, voters, learners }: PlacedRange, { name }: PlacedNode): keyof typeof marks | undefined {
  if (leader === name) return 'leader'
  return voters.includes(name) ? 'voter' : learners.includes(name) ? 'learner' : undefined
}

function Replica({ node, role, lag }: { node: PlacedNode; role: keyof typeof marks; lag: ReplicaLag | undefined }) {
  const kind = node.up ? role : 'down'
  const [short, long] =
    kind === 'down'
      ? ['', ', down']
      : !lag || kind === 'leader'
        ? ['', '']
        : lag.state === 'snapshot'
          ? ['↓', ', receiving a snapshot']
          : [
              `−${compact(lag.entries)}`,
              `, ${number(lag.entries)} log ${lag.entries === 1 ? 'entry' : 'entries'} behind`,
            ]
  const label = `${node.name}: ${role}${long}`
  return (
    <span class={`replica ${kind}`} role="img" aria-label={label} title={label}>
      {marks[kind]}
      {short && ` ${short}`}
    </span>
  )
}

export const GridLegend = () => (
  <ul class="legend grow">
    {Object.entries(marks).map(([kind, mark]) => (
      <li key={kind}>
        <span class={`replica ${kind}`}>{mark}</span>
        {kind}
      </li>
    ))}
    <li>
      <b>−n</b> log entries behind
    </li>
    <li>
      <b>↓</b> snapshot
    </li>
  </ul>
)
