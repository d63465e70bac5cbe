import type { ClusterHealth } from '@base-kv/health/internal'

/** Maximum problems shown per problem code; `-o json` lists more. */
const SHOWN_MAX = 8

/** The summary, the problems with one hint for each kind, and the nodes that are out of service. */
export function showHealth({ summary, problems, nodes }: ClusterHealth): string {
  const lines = [summary]
  for (const code of new Set(problems.map((problem) => problem.code))) {
    const group = problems.filter((problem) => problem.code === code)
    lines.push(...group.slice(0, SHOWN_MAX).map(({ severity, message }) => `  ${severity}: ${message}`))
    if (group.length > SHOWN_MAX) lines.push('  … and more; see -o json')
    // Its problems have different causes.
    const hints = code === 'CannotConnect' ? new Set(group.map(({ hint }) => hint)) : [group[0]?.hint]
    for (const hint of hints) lines.push(`    hint: ${hint}`)
  }
  for (const { name, lifecycle, replicas, leaders } of nodes) {
    if (lifecycle !== 'active')
      lines.push(`  info: node ${name} is ${lifecycle} (${replicas} replicas, ${leaders} leaders)`)
  }
  return `${lines.join('\n')}\n`
}

/** Keeps one problem for each code, preferably of `service`, and names the services of the rest. */
export function briefHealth(health: ClusterHealth, service: string): ClusterHealth {
  const problems = [...new Set(health.problems.map(({ code }) => code))].flatMap((code) => {
    const group = health.problems.filter((problem) => problem.code === code)
    const first = group.find((problem) => problem.service === service) ?? group[0]
    // Problems of nodes are few, and each needs its own action.
    if (!first?.range || group.length === 1) return group
    const services = [...new Set([first, ...group].map((problem) => problem.service))].join(', ')
    return { ...first, message: `${first.message} (and more ranges of ${services}; see -o wide)` }
  })
  return { ...health, problems }
}
