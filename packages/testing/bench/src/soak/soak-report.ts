/** The output of a soak. */
import { columns, mb } from '../report.ts'
import { type Sample, slowestMs } from './sample.ts'
import { diskChangesOf, judge, type Observations, trendsOf } from './verdict.ts'

export function sampleLine({ second, processes, workloads, backlog, referenceMs }: Sample): string {
  const usages = Object.entries(processes).map(
    ([name, { memoryBytes, openFiles, diskBytes }]) =>
      `${name} ${mb(memoryBytes)}, ${openFiles} files${diskBytes === null ? '' : `, disk ${mb(diskBytes)}`}`,
  )
  const latencies = Object.entries(workloads).map(([name, { p50Ms }]) => `${name} ${p50Ms?.toFixed(0) ?? '-'}`)
  const waiting = backlog === undefined ? '' : `; backlog ${backlog}`
  return `${second} s: ${usages.join('; ')}; p50 in ms: ${latencies.join(', ')}; slowest step ${slowestMs(workloads)} ms; fixed computation ${referenceMs.toFixed(1)} ms${waiting}`
}

export function soakReport(observations: Observations): string {
  const rows = trendsOf(observations).map(({ name, quarters, keepsGrowing }) => [
    name,
    ...quarters.map((value) => (Number.isNaN(value) ? '-' : value.toFixed(1))),
    keepsGrowing ? 'growing' : '',
  ])
  const disks = diskChangesOf(observations).map(({ name, firstMb, lastMb, isLeak }) => [
    name,
    firstMb.toFixed(1),
    lastMb.toFixed(1),
    isLeak ? 'leak' : '',
  ])
  return [
    '',
    ...columns([['Quarter', '1', '2', '3', '4', ''], ...rows]),
    '',
    ...columns([['Compacted disk use, MB', 'First', 'Last', ''], ...disks]),
    '',
    judge(observations).line,
  ].join('\n')
}
