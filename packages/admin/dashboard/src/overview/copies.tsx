import { formatDuration, shortRangeId } from '@base-kv/base'
import type { ClusterHealth } from '@base-kv/health'
import { Panel } from '../components/basics.tsx'
import { bytes } from '../format.ts'
import { linkTo } from '../route.ts'

const NUMBER_COLUMNS = ['Copied', 'Size', 'Rate', 'Time left']

/** The replicas that are being copied, in all services. */
export function Copies({ health: { copies } }: { health: ClusterHealth }) {
  if (!copies) return null
  return (
    <Panel title="Copies in progress">
      <div class="scroll">
        <table>
          <thead>
            <tr>
              <th>Range</th>
              <th>Service</th>
              <th>To node</th>
              <th>Progress</th>
              {NUMBER_COLUMNS.map((name) => (
                <th key={name} class="number">
                  {name}
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {copies.map(({ service, range, node, copiedBytes, totalBytes, bytesPerSecond, leftMs }) => (
              <tr key={`${service} ${range} ${node}`}>
                <th scope="row">
                  <a href={linkTo('ranges', { store: service, range })}>{shortRangeId(range)}</a>
                </th>
                <td>{service}</td>
                <td>{node}</td>
                <td>
                  {totalBytes ? <progress aria-label="Copied share" max={totalBytes} value={copiedBytes} /> : '–'}
                </td>
                <td class="number">{bytes(copiedBytes)}</td>
                <td class="number">{bytes(totalBytes)}</td>
                <td class="number">{bytes(bytesPerSecond)}/s</td>
                <td class="number">{leftMs === null ? '–' : formatDuration(leftMs)}</td>
              </tr>
            ))}
          </tbody>
        </table>
      </div>
    </Panel>
  )
}
