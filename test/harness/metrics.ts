import { until } from '@base-kv/test-kit'
import type { TestCluster } from './cluster.ts'

/** The sum over `nodes` of the series that start with `base_kv_` and `prefix`. @throws if there is none */
export async function metricTotal(cluster: TestCluster, prefix: string, nodes = cluster.names): Promise<number> {
  const answers = await Promise.all(nodes.map((name) => cluster.admin(name, '/metrics')))
  const series = answers.flatMap(({ text }) => text.split('\n')).filter((line) => line.startsWith(`base_kv_${prefix}`))
  if (series.length === 0) throw new Error(`no series starts with ${prefix}`)
  return series.reduce((sum, line) => sum + Number(line.split(' ').at(-1)), 0)
}

export async function metricExceeds(
  cluster: TestCluster,
  prefix: string,
  floor: number,
  nodes = cluster.names,
): Promise<void> {
  await until(`${prefix} exceeds ${floor}`, async () => (await metricTotal(cluster, prefix, nodes)) > floor)
}
