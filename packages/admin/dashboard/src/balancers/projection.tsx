import { request, storePath } from '../api/request.ts'
import type { NodeLoad, Projection } from '../api/types.ts'
import { useCluster } from '../cluster.ts'
import { Badge } from '../components/basics.tsx'
import { CommandText, RangeLink, Reason } from '../components/command.tsx'
import { bytes, compact, compareNames, number, plural } from '../format.ts'
import { rangesLosingTolerance } from './fault-tolerance.ts'

const LISTED_MAX = 100
const REASONS_MAX = 5

const columns = [
  ['Leaders', ({ leaders }: NodeLoad) => number(leaders)],
  ['Replicas', ({ replicas }: NodeLoad) => number(replicas)],
  ['Size', (node: NodeLoad) => bytes(node.bytes)],
  ['Keys/s', ({ load }: NodeLoad) => compact(load)],
] as const

export const whatIf = (service: string, body: object): Promise<Projection> =>
  request('POST', storePath(service, 'balancer/what-if'), { body })

export function ProjectionResult({ projection }: { projection: Projection }) {
  const { converged, lostQuorums, moveCount, bytesMoved, moves, blocked } = projection
  const reasons = [...new Set(blocked.map(({ reason }) => reason))]
  const exposed = rangesLosingTolerance(useCluster(), projection)
  return (
    <div class="stack">
      <p class="row" role="status">
        {lostQuorums.length > 0 ? (
          <Badge tone="bad">{plural(lostQuorums.length, 'range')} without a quorum</Badge>
        ) : exposed > 0 ? (
          <Badge tone="warn">
            Every range keeps its quorum, but {plural(exposed, 'range')} would no longer tolerate a failure
          </Badge>
        ) : (
          <Badge tone="good">Every range keeps its quorum</Badge>
        )}
        <span>
          {plural(moveCount, 'move')}, {bytes(bytesMoved)} copied
        </span>
        {!converged && <Badge tone="warn">Still moving when the simulation ended</Badge>}
      </p>
      {projection.throughput && (
        <p class="note">
          <b>Throughput:</b> {projection.throughput.reason}
        </p>
      )}
      {projection.caveats?.map((caveat) => (
        <p key={caveat} class="note muted">
          <b>This result is uncertain:</b> {caveat}
        </p>
      ))}
      <NodeChanges projection={projection} />
      {reasons.slice(0, REASONS_MAX).map((reason) => (
        <p key={reason} class="note warn">
          <b>Blocked:</b> <Reason text={reason} />
        </p>
      ))}
      {reasons.length > REASONS_MAX && <small>and {plural(reasons.length - REASONS_MAX, 'other reason')}</small>}
      {lostQuorums.length > 0 && (
        <details>
          <summary>Ranges without a quorum{lostQuorums.length > LISTED_MAX && ` (first ${LISTED_MAX})`}</summary>
          <ul class="list scroll">
            {lostQuorums.slice(0, LISTED_MAX).map(({ id, voters, liveVoters }) => (
              <li key={id}>
                <RangeLink id={id} />
                {liveVoters.length} of {plural(voters.length, 'voter')} left
              </li>
            ))}
          </ul>
        </details>
      )}
      {moveCount > 0 && (
        <details>
          <summary>Moves{moveCount > LISTED_MAX && ` (first ${LISTED_MAX})`}</summary>
          <ol class="list scroll">
            {moves.slice(0, LISTED_MAX).map(({ command, reason }, index) => (
              <li key={index}>
                <div>
                  {command && <CommandText command={command} />}
                  <small>
                    <Reason text={reason} />
                  </small>
                </div>
              </li>
            ))}
          </ol>
        </details>
      )}
    </div>
  )
}

const NodeChanges = ({ projection: { before, nodes } }: { projection: Projection }) => (
  <div class="scroll">
    <table>
      <thead>
        <tr>
          <th>Node</th>
          {columns.map(([name]) => (
            <th key={name} class="number">
              {name}
            </th>
          ))}
        </tr>
      </thead>
      <tbody>
        {before
          .toSorted((a, b) => compareNames(a.node, b.node))
          .map((old) => {
            const next = nodes.find(({ store }) => store === old.store)
            return (
              <tr key={old.store}>
                <th scope="row">
                  {old.node} {!next && <Badge tone="bad">lost</Badge>}
                </th>
                {columns.map(([name, show]) => (
                  <td key={name} class="number">
                    {next ? show(old) : <s>{show(old)}</s>}
                    {next && show(next) !== show(old) && <b> → {show(next)}</b>}
                  </td>
                ))}
              </tr>
            )
          })}
      </tbody>
    </table>
  </div>
)
