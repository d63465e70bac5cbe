import type { ClusterHealth } from '@base-kv/client'

type HealthProblem = ClusterHealth['problems'][number]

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

/** Puts the problems of `service` first, and folds those of other services that have the same code into one. */
export function briefHealth(health: ClusterHealth, service: string): ClusterHealth {
  const isOwn = (problem: HealthProblem): boolean => (problem.service ?? service) === service
  const problems = [...new Set(health.problems.map(({ code }) => code))].flatMap((code) => {
    const group = health.problems.filter((problem) => problem.code === code)
    const [own, others] = [group.filter(isOwn), group.filter((problem) => !isOwn(problem))]
    const [other] = others
    if (own.length === 0 || !other) return group
    const names = [...new Set(others.map((problem) => problem.service))].join(', ')
    return [...own.slice(0, SHOWN_MAX - 1), { ...other, message: `likewise in ${names}` }, ...own.slice(SHOWN_MAX - 1)]
  })
  return { ...health, problems }
}
