/** Formats the results of the suite `ranges`. */
import { columns, count, mb, ms, percent, verdictText } from './report.ts'
import type { ReshapeResult } from './reshape-suite.ts'
import type { RangesResults } from './run-ranges-bench.ts'

export function rangesReport({ machine, reshape, idle, spread, restart }: RangesResults): string {
  return [
    '',
    `${machine.cores} × ${machine.cpu}, Linux ${machine.kernel}, ${machine.fileSystem}, fsync ${ms(machine.fsyncMs)} ms`,
    ...reshapeLines(reshape),
    ...idleLines(idle),
    ...spreadLines(spread),
    ...restartLines(restart),
    '',
  ].join('\n')
}

function reshapeLines(reshape: RangesResults['reshape']): string[] {
  if (!reshape) return []
  const row = (measured: ReshapeResult): string[] => [
    `${count(measured.keys)} keys`,
    ms(measured.splitMs),
    ms(measured.splitPutMs),
    ms(measured.mergeMs),
    ms(measured.mergePutMs),
  ]
  const head = ['a range of', 'split ms', 'longest put', 'merge ms', 'longest put']
  return ['', ...columns([head, row(reshape.large), row(reshape.small)]), ...reshape.verdicts.map(verdictText)]
}

function idleLines(idle: RangesResults['idle']): string[] {
  if (!idle) return []
  return [
    '',
    `${count(idle.ranges)} idle ranges on three nodes: started in ${(idle.startMs / 1_000).toFixed(1)} s; all described in ` +
      `${ms(idle.describeMs)} ms, first put of a new client ${ms(idle.firstPutMs)} ms`,
    ...columns([
      ['', 'of a core', 'RSS'],
      ...idle.rows.map(({ node, cpuShare, rssBytes }) => [node, percent(cpuShare), mb(rssBytes)]),
    ]),
    verdictText(idle.verdict),
  ]
}

function spreadLines(spread: RangesResults['spread']): string[] {
  if (!spread) return []
  return [
    '',
    ...columns([
      ['puts through the client', 'one range/s', 'CPU µs', `${spread[0]?.ranges ?? 0} ranges/s`, 'CPU µs', 'ratio'],
      ...spread.map((each) => [
        `${each.inFlight} in flight`,
        count(each.onePerSecond),
        each.oneMicroseconds.toFixed(0),
        count(each.manyPerSecond),
        each.manyMicroseconds.toFixed(0),
        each.ratio.toFixed(2),
      ]),
    ]),
  ]
}

function restartLines(restart: RangesResults['restart']): string[] {
  if (!restart) return []
  return [
    '',
    `${restart.ranges} ranges, all nodes killed at once after ${count(restart.puts)} puts: the first put is answered ` +
      `${(restart.firstMs / 1_000).toFixed(1)} s after their start, one into each range after ${(restart.allMs / 1_000).toFixed(1)} s`,
  ]
}
