import { formatDuration, formatSize, shortRangeId } from '@base-kv/base'
import type { ClusterHealth } from '@base-kv/health'
import { localHint } from '../cluster/local-hint.ts'
import { asTyped } from '../program-name.ts'
import { wrapSentence } from './fit-columns.ts'
import type { Screen } from './print.ts'

/** Maximum problems shown per problem code; `-o json` lists more. */
const SHOWN_MAX = 8

/** The summary, the problems with one hint for each kind, the nodes that are out of service, and the copies. */
export function showHealth(
  { summary, problems, nodes, copies = [] }: ClusterHealth,
  screen: Screen | null,
  waitingCopies: ReadonlyMap<string, readonly string[]> = new Map(),
): string {
  const labelled = (label: string, text: string): string =>
    label + (screen ? wrapSentence(text, screen.columns - label.length).join(`\n${' '.repeat(label.length)}`) : text)
  const lines = [labelled('', summary)]
  for (const code of new Set(problems.map((problem) => problem.code))) {
    const group = problems.filter((problem) => problem.code === code)
    lines.push(...group.slice(0, SHOWN_MAX).map(({ severity, message }) => labelled(`  ${severity}: `, message)))
    if (group.length > SHOWN_MAX) lines.push('  … and more; see -o json')
    // The hints for nodes differ in their cause or name.
    const hints =
      code === 'CannotConnect' || group[0]?.node
        ? new Set(group.slice(0, SHOWN_MAX).map((problem) => localHint(problem, nodes)))
        : [group[0]?.hint ?? '']
    for (const hint of hints) lines.push(labelled('    hint: ', asTyped(hint)))
  }
  for (const { name, state, lifecycle, isLost, replicas, leaders } of nodes) {
    if (lifecycle === 'active') continue
    const isIdle = state === 'up' && lifecycle !== 'decommissioning'
    const step = isLost
      ? 'a recovery has declared it lost, so stop it and empty its data directory'
      : asTyped(`\`base-kv node undrain ${name}\` returns it to service`)
    const undo = isIdle ? `; ${step}` : ''
    const held = `${replicas} replica${replicas === 1 ? '' : 's'}, ${leaders} leader${leaders === 1 ? '' : 's'}`
    lines.push(labelled('  info: ', `node ${name} is ${lifecycle} (${held})${undo}`))
  }
  for (const { service, range, node, copiedBytes, totalBytes, bytesPerSecond, leftMs } of copies.slice(0, SHOWN_MAX)) {
    const amount = formatSize(copiedBytes) + (totalBytes === null ? '' : ` of ${formatSize(totalBytes)}`)
    const left = leftMs === null ? '' : `, about ${formatDuration(leftMs)} left`
    const progress = `${amount} at ${formatSize(bytesPerSecond)}/s${left}`
    lines.push(labelled('  info: ', `${service}: copying range ${shortRangeId(range)} to ${node}: ${progress}`))
  }
  if (copies.length > SHOWN_MAX) lines.push('  … and more copies; see -o json')
  for (const [service, ids] of waitingCopies) {
    const more = ids.length > SHOWN_MAX ? ` and ${ids.length - SHOWN_MAX} more` : ''
    const shown = ids.slice(0, SHOWN_MAX).map((id) => shortRangeId(id))
    lines.push(labelled('  info: ', `${service}: waiting to be copied: ${shown.join(', ')}${more}`))
  }
  return `${lines.join('\n')}\n`
}

/** Shows one range for each code, preferably of `service`, and names the services of the rest. */
export function briefHealth(health: ClusterHealth, service: string): ClusterHealth {
  const problems = [...new Set(health.problems.map(({ code }) => code))].flatMap((code) => {
    const group = health.problems.filter((problem) => problem.code === code)
    const ofRanges = group.filter(({ range }) => range)
    const first = ofRanges.find((problem) => problem.service === service) ?? ofRanges[0]
    const hidden = ofRanges.filter((problem) => problem.service !== first?.service || problem.range !== first?.range)
    if (!first || hidden.length === 0) return group
    const services = [...new Set(hidden.map((problem) => problem.service))].join(', ')
    const message = `${first.message} (and more ranges of ${services}; see -o wide)`
    // Problems of nodes are few, and each needs its own action.
    return group.flatMap((problem) => (problem === first ? { ...first, message } : problem.range ? [] : problem))
  })
  return { ...health, problems }
}
