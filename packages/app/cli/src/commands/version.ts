import { toKvError } from '@base-kv/base'
import { clusterView, type NodeView } from '@base-kv/health'
import { type ClientFlags, givenEndpoints, withClient } from '../client-options.ts'
import { explainUnreachable } from '../output/explain-unreachable.ts'
import { ownVersion } from '../output/own-version.ts'
import { parseFormat, print } from '../output/print.ts'
import { printWarning } from '../output/print-warning.ts'
import { table } from '../output/table.ts'

export async function version(flags: ClientFlags): Promise<void> {
  const format = parseFormat(flags.output)
  const own = ownVersion()
  // Without a cluster this command still has its answer.
  const nodes = await withClient(flags, (client) =>
    client.describe().then(
      (description) => clusterView(description).nodes.filter((node) => node.state === 'up'),
      (thrown: unknown): NodeView[] => {
        if (givenEndpoints(flags))
          printWarning(`the versions of the nodes are unknown: ${explainUnreachable(toKvError(thrown)).message}`)
        return []
      },
    ),
  )
  await print(format, {
    json: { version: own, node: process.versions.node, nodes: nodes.map(({ node, version }) => ({ node, version })) },
    table: () =>
      table(
        ['WHAT', 'VERSION'],
        [
          ['base-kv', own],
          ['Node', process.versions.node],
          ...nodes.map(({ node, version }) => [`node ${node}`, version]),
        ],
      ),
    raw: () => `${own}\n`,
  })
}
