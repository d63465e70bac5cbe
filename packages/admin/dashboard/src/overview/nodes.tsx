import type { ClusterHealth } from '@base-kv/client'
import { useCluster } from '../cluster.ts'
import { Badge, Panel } from '../components/basics.tsx'
import { bytes, compact, number } from '../format.ts'
import { linkTo } from '../route.ts'

export function Nodes({ health }: { health: ClusterHealth | undefined }) {
  const { nodes } = useCluster()
  const loadMax = Math.max(1, ...nodes.map(({ load }) => load))
  const hasZones = nodes.some(({ zone }) => zone !== null)
  return (
    <Panel title="Nodes">
      <div class="scroll">
        <table>
          <thead>
            <tr>
              {hasZones && <th>Zone</th>}
              <th>Node</th>
              <th>State</th>
              {['Leaders', 'Replicas', 'Size', 'Keys/s'].map((name) => (
                <th key={name} class="number">
                  {name}
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {nodes.map((node, index) => {
              const { lifecycle = 'active', lowDisk } = health?.nodes.find(({ name }) => name === node.name) ?? {}
              return (
                <tr key={node.store}>
                  {hasZones && node.zone !== nodes[index - 1]?.zone && (
                    <td class="zone" rowSpan={nodes.filter(({ zone }) => zone === node.zone).length}>
                      {node.zone ?? '–'}
                    </td>
                  )}
                  <th scope="row">
                    <a href={linkTo('ranges', { node: node.name })}>{node.name}</a>
                  </th>
                  <td>
                    <Badge tone={node.up ? 'good' : 'bad'}>{node.up ? 'up' : 'down'}</Badge>
                    {lifecycle !== 'active' && <Badge tone="info">{lifecycle}</Badge>}
                    {lowDisk && <Badge tone="warn">low disk</Badge>}
                  </td>
                  <td class="number">{number(node.leaders)}</td>
                  <td class="number">{number(node.replicas)}</td>
                  <td class="number">{bytes(node.bytes)}</td>
                  <td class="number">
                    {compact(node.load)}
                    <span class="bar">
                      <span style={{ width: `${(100 * node.load) / loadMax}%` }} />
                    </span>
                  </td>
                </tr>
              )
            })}
          </tbody>
        </table>
      </div>
    </Panel>
  )
}
