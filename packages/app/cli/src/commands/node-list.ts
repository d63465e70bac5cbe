/** `node list`. */
import type { ClientFlags } from '../client-options.ts'
import { clusterHealth } from '../cluster-health.ts'
import { parseFormat, print } from '../output/print.ts'
import { nodeState } from '../output/show-nodes.ts'
import { table } from '../output/table.ts'

export async function listNodes(flags: ClientFlags): Promise<void> {
  const format = parseFormat(flags.output)
  const { health } = await clusterHealth(flags)
  const { nodes } = health
  const hasMachines = nodes.some(({ machine }) => machine)
  const rows = nodes.map(({ name, address, state, lifecycle, replicas, leaders, stores, machine }) => {
    const services = [...new Set(stores.map(({ service }) => service))].sort().join(',')
    const shown = format === 'raw' ? state : nodeState(name, state, health)
    return [name, address, shown, lifecycle, replicas, leaders, services, ...(hasMachines ? [machine ?? ''] : [])]
  })
  await print(format, {
    json: nodes,
    table: () =>
      table(
        [
          'NODE',
          'ADDRESS',
          'STATE',
          'LIFECYCLE',
          'REPLICAS',
          'LEADERS',
          'SERVICES',
          ...(hasMachines ? ['MACHINE'] : []),
        ],
        rows,
        { optional: ['SERVICES', 'ADDRESS'] },
      ),
    raw: () => rows.map((row) => `${row.join('\t')}\n`).join(''),
  })
}
