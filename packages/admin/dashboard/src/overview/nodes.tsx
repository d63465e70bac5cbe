import { formatDuration } from '@base-kv/base'
import { useState } from 'preact/hooks'
import type { ClusterHealth } from '@base-kv/health'
import type { NodeResources } from '@base-kv/history'
import { usePoll } from '../api/hooks.ts'
import { request, storePath } from '../api/request.ts'
import { useCluster } from '../cluster.ts'
import { Badge, Panel } from '../components/basics.tsx'
import { Confirm } from '../components/confirm.tsx'
import { bytes, compact, number, percentage } from '../format.ts'
import { linkTo } from '../route.ts'

const NUMBER_COLUMNS = ['Uptime', 'CPU', 'Memory', 'Free disk', 'Leaders', 'Replicas', 'Size', 'Keys/s']

interface Change {
  readonly node: string
  readonly action: 'drain' | 'undrain'
}

export function Nodes({ health }: { health: ClusterHealth | undefined }) {
  const { nodes, ranges, service, servedBy, isStale } = useCluster()
  const refreshOn = String(nodes.filter(({ up }) => up).length)
  const { data: resources } = usePoll<NodeResources[]>(storePath(service, 'nodes'), 3_000, { refreshOn })
  const [change, setChange] = useState<Change>()
  const loadMax = Math.max(1, ...nodes.map(({ load }) => load))
  // A partial sum, as just after a split, would look like lost data.
  const unmeasured = new Set(
    ranges.flatMap((range) => (range.bytes === null ? [...range.voters, ...range.learners] : [])),
  )
  const hasZones = nodes.some(({ zone }) => zone !== null)
  const hasMachines = nodes.some(({ machine }) => machine)
  return (
    <Panel title="Nodes">
      <div class="scroll nodes">
        <table>
          <thead>
            <tr>
              <th>Node</th>
              <th>State</th>
              {hasZones && <th>Zone</th>}
              {hasMachines && <th>Machine</th>}
              <th>Address</th>
              <th>Version</th>
              {NUMBER_COLUMNS.map((name) => (
                <th key={name} class="number">
                  {name}
                </th>
              ))}
              <th aria-label="Actions" />
            </tr>
          </thead>
          <tbody>
            {nodes.map((node) => {
              const member = health?.nodes.find(({ name }) => name === node.name)
              const { lifecycle = 'active', lowDisk } = member ?? {}
              const known = resources?.find(({ store }) => store === node.store)
              const { uptimeMs, cpu, memoryBytes, diskFreeBytes } = (node.up ? known : undefined) ?? {}
              const action = lifecycle === 'drained' ? 'undrain' : lifecycle === 'active' && node.up ? 'drain' : null
              const cells = [
                uptimeMs === undefined ? '–' : formatDuration(uptimeMs),
                cpu == null ? '–' : percentage(cpu),
                bytes(memoryBytes ?? null),
                bytes(diskFreeBytes ?? null),
                number(node.leaders),
                number(node.replicas),
                bytes(unmeasured.has(node.name) ? null : node.bytes),
              ]
              return (
                <tr key={node.store}>
                  <th scope="row">
                    <a href={linkTo('ranges', { node: node.name })}>{node.name}</a>
                  </th>
                  <td>
                    {isStale ? (
                      <Badge tone="muted">{node.name === servedBy ? 'no answer' : 'unknown'}</Badge>
                    ) : (
                      <Badge
                        tone={node.up ? 'good' : health?.status === 'healthy' && node.replicas === 0 ? 'muted' : 'bad'}
                      >
                        {node.up ? 'up' : 'down'}
                      </Badge>
                    )}
                    {lifecycle !== 'active' && <Badge tone="info">{lifecycle}</Badge>}
                    {lowDisk && <Badge tone="warn">low disk</Badge>}
                  </td>
                  {hasZones && <td data-label="Zone">{node.zone ?? '–'}</td>}
                  {hasMachines && <td data-label="Machine">{node.machine ?? '–'}</td>}
                  <td data-label="Address">{known?.address ?? member?.address ?? '–'}</td>
                  <td data-label="Version">{known?.version || '–'}</td>
                  {cells.map((cell, index) => (
                    <td key={index} class="number" data-label={NUMBER_COLUMNS[index]}>
                      {cell}
                    </td>
                  ))}
                  <td class="number" data-label="Keys/s">
                    {compact(node.load)}
                    <span class="bar">
                      <span style={{ width: `${(100 * node.load) / loadMax}%` }} />
                    </span>
                  </td>
                  <td class="number">
                    {action && (
                      <button
                        disabled={isStale}
                        aria-label={`${verbs[action]} ${node.name}`}
                        onClick={() => setChange({ node: node.name, action })}
                      >
                        {verbs[action]}…
                      </button>
                    )}
                  </td>
                </tr>
              )
            })}
          </tbody>
        </table>
      </div>
      {change && <Drain {...change} onClose={() => setChange(undefined)} />}
    </Panel>
  )
}

const verbs = { drain: 'Drain', undrain: 'Undrain' }

const Drain = ({ node, action, onClose }: Change & { onClose(): void }) => (
  <Confirm
    title={`${verbs[action]} ${node}`}
    verb={verbs[action]}
    action={() => request('PUT', `node/${action}`, { body: { node } })}
    onClose={onClose}
  >
    <p>
      {action === 'drain'
        ? `Move the leaders of all services off ${node}, and keep them off until it is undrained? Its replicas stay.`
        : `Let ${node} lead ranges again?`}
    </p>
  </Confirm>
)
