import { formatDuration } from '@base-kv/base'
import { useContext, useEffect, useRef, useState } from 'preact/hooks'
import uPlot from 'uplot'
import type { Traffic } from '@base-kv/history'
import { usePoll } from '../api/hooks.ts'
import { storePath } from '../api/request.ts'
import { useCluster } from '../cluster.ts'
import { Loaded, Panel } from '../components/basics.tsx'
import { useWidth } from '../components/use-width.ts'
import { compact, time } from '../format.ts'
import { ThemeContext, themeColor } from '../theme.ts'

const HEIGHT = 160
const SPAN_MIN_MS = 60_000

interface Line {
  readonly field: keyof Traffic['points'][number]
  readonly label: string
  readonly color: string
  /** Distinguishes lines without color. */
  readonly dash: number[]
}

const throughput: Line[] = [
  { field: 'reads', label: 'Reads', color: 'info', dash: [] },
  { field: 'writes', label: 'Writes', color: 'series', dash: [7, 3] },
  { field: 'errors', label: 'Errors', color: 'bad', dash: [2, 3] },
]
const latency: Line[] = [
  { field: 'readP50Ms', label: 'Read p50', color: 'info', dash: [] },
  { field: 'readP99Ms', label: 'Read p99', color: 'info', dash: [2, 3] },
  { field: 'writeP50Ms', label: 'Write p50', color: 'series', dash: [7, 3] },
  { field: 'writeP99Ms', label: 'Write p99', color: 'series', dash: [7, 3, 2, 3] },
]

export function TrafficCharts() {
  const traffic = usePoll<Traffic>(storePath(useCluster().service, 'history/traffic'), 2_000)
  return (
    <div class="halves">
      <Panel title="Throughput" aside={<small>successes and errors per second</small>}>
        <Loaded polled={traffic}>{({ points }) => <Chart points={points} lines={throughput} />}</Loaded>
      </Panel>
      <Panel title="Latency" aside={<small>all requests, log scale</small>}>
        <Loaded polled={traffic}>{({ points }) => <Chart points={points} lines={latency} isLog />}</Loaded>
      </Panel>
    </div>
  )
}

function Chart({
  points,
  lines,
  isLog = false,
}: {
  points: Traffic['points']
  lines: readonly Line[]
  isLog?: boolean
}) {
  const container = useRef<HTMLDivElement>(null)
  const [plot, setPlot] = useState<uPlot>()
  const [hovered, setHovered] = useState<number | null>(null)
  const width = useWidth(container)
  const theme = useContext(ThemeContext)
  useEffect(() => {
    if (!container.current) return undefined
    const hooks = { setCursor: [({ cursor }: uPlot) => setHovered(cursor.idx ?? null)] }
    const created = new uPlot({ ...plotOptions(lines, isLog), hooks }, [[], ...lines.map(() => [])], container.current)
    setPlot(created)
    return () => created.destroy()
  }, [theme, lines, isLog])
  useEffect(() => plot?.setSize({ width: Math.max(width, 100), height: HEIGHT }), [plot, width])
  useEffect(
    () =>
      plot?.setData([points.map(({ atMs }) => atMs), ...lines.map(({ field }) => points.map((point) => point[field]))]),
    [plot, points, lines],
  )
  const shown = points.at(hovered ?? -1)
  return (
    <div class="chart">
      <div ref={container} aria-hidden="true" />
      {points.every(({ allReads, allWrites }) => allReads + allWrites === 0) && (
        <p class="overlay">No recent requests</p>
      )}
      <ul class="legend">
        {lines.map(({ field, label, color, dash }) => (
          <li key={field}>
            <svg width="20" height="4" aria-hidden="true">
              <path d="M0 2h20" stroke={`var(--${color})`} stroke-width="2" stroke-dasharray={dash.join(' ')} />
            </svg>
            {label} <b>{shown?.[field] == null ? '–' : (isLog ? formatDuration : compact)(shown[field])}</b>
          </li>
        ))}
        {shown && hovered !== null && <li>{time(shown.atMs)}</li>}
      </ul>
    </div>
  )
}

function plotOptions(lines: readonly Line[], isLog: boolean): uPlot.Options {
  const axis = {
    stroke: themeColor('muted'),
    font: `11px ${getComputedStyle(document.body).fontFamily}`,
    ticks: { show: false },
  }
  const decade = (round: (value: number) => number, value: number) => 10 ** round(Math.log10(value))
  const y: uPlot.Scale = isLog
    ? {
        distr: 3,
        range: (_plot, min, max) => [
          decade(Math.floor, Math.min(1, min || 1)),
          decade(Math.ceil, Math.max(10, max || 0)),
        ],
      }
    : { range: (_plot, _min, max) => [0, Math.max(10, 1.1 * (max || 0))] }
  const filter = (_plot: uPlot, ticks: number[]) =>
    ticks.map((tick) => (!isLog || /^[0.]*10*$/.test(String(tick)) ? tick : null))
  return {
    width: 100,
    height: HEIGHT,
    ms: 1,
    padding: [8, 24, 0, 0],
    legend: { show: false },
    cursor: { y: false, drag: { x: false } },
    scales: {
      x: {
        range({ data: [times] }) {
          const lastMs = times[times.length - 1] ?? Date.now()
          return [Math.min(times[0] ?? lastMs, lastMs - SPAN_MIN_MS), lastMs]
        },
      },
      y,
    },
    axes: [
      { ...axis, size: 24, space: 80, grid: { show: false }, values: (_plot, ticks) => ticks.map(time) },
      {
        ...axis,
        size: isLog ? 54 : 42,
        filter,
        grid: { stroke: themeColor('line'), width: 1, filter },
        values: (_plot, ticks) => ticks.map((tick) => (tick === null ? '' : (isLog ? formatDuration : compact)(tick))),
      },
    ],
    series: [
      {},
      ...lines.map(({ color, dash }) => ({
        stroke: themeColor(color),
        width: 1.75,
        dash: dash.map((length) => length * devicePixelRatio),
        points: { show: false, size: 4, filter: isolatedPoints },
      })),
    ],
  }
}

/** A value between two gaps has no line, so it gets a dot. */
function isolatedPoints({ data }: uPlot, series: number): number[] {
  const values = Array.from(data[series] ?? [])
  return values.flatMap((value, at) => (value != null && values[at - 1] == null && values[at + 1] == null ? at : []))
}
