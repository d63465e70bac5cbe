import type { ClusterHealth } from '@base-kv/client'

/** For each problem code; `-o json` lists more. */
const SHOWN_MAX = 8

/** The summary, the problems with one hint for each kind, and the nodes that are out of service. */
export function showHealth({ summary, problems, nodes }: ClusterHealth): string {
  const lines = [summary]
  for (const code of new Set(problems.map((problem) => problem.code))) {
    const group = problems.filter((problem) => problem.code === code)
    lines.push(...group.slice(0, SHOWN_MAX).map(({ severity, message }) => `  ${severity}: ${message}`))
    if (group.length > SHOWN_MAX) lines.push('  … and more; see -o json')
    lines.push(`    hint: ${group[0]?.hint}`)
  }
  for (const { name, lifecycle, replicas, leaders } of nodes) {
    if (lifecycle !== 'active')
      lines.push(`  info: node ${name} is ${lifecycle} (${replicas} replicas, ${leaders} leaders)`)
  }
  return `${lines.join('\n')}\n`
}
