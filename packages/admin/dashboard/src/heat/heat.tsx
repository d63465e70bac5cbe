import { useContext, useEffect, useMemo, useRef, useState } from 'preact/hooks'
import type { HeatMap } from '@base-kv/history'
import { usePoll } from '../api/hooks.ts'
import { storePath } from '../api/request.ts'
import { useCluster } from '../cluster.ts'
import { Empty, Key, Loaded, Panel, Select } from '../components/basics.tsx'
import { useWidth } from '../components/use-width.ts'
import { compact, number, time } from '../format.ts'
import { searchForKey } from '../range-ids.ts'
import { linkTo, type Route, setParams } from '../route.ts'
import { ThemeContext } from '../theme.ts'
import { drawHeat } from './draw-heat.ts'
import { type Cell, cellAt, heatModel } from './heat-model.ts'
import { type HeatView, viewOf, zoomed } from './heat-view.ts'

const KEY_LABELS_MAX = 20
const TIME_LABEL_PX = 110
/** A shorter drag is a click. */
const DRAG_MIN_PX = 6

export function Heat({ params }: Pick<Route, 'params'>) {
  const heat = usePoll<HeatMap>(storePath(useCluster().service, 'history/heat'), 2_500)
  return (
    <Panel title="Load by key and time" aside={<small>Each band is a range</small>}>
      <Loaded polled={heat}>
        {(map) =>
          map.keys.length > 0 ? <HeatPlot map={map} view={params} /> : <Empty>No range has been sampled yet.</Empty>
        }
      </Loaded>
    </Panel>
  )
}

const percent = (part: number, { length }: readonly unknown[]) => `${(100 * part) / length}%`

function HeatPlot({ map, view }: { map: HeatMap; view: HeatView }) {
  const { service, ranges } = useCluster()
  const part = useMemo(() => viewOf(map, view), [map, view])
  const model = useMemo(() => heatModel(part), [part])
  const { keys, times, cells, loadMax } = model
  const canvas = useRef<HTMLCanvasElement>(null)
  const width = useWidth(canvas)
  const theme = useContext(ThemeContext)
  useEffect(() => {
    if (canvas.current) drawHeat(canvas.current, model)
  }, [model, width, theme])

  // By time and key, because rows and columns shift with every sample.
  const [cursor, setCursor] = useState<{ atMs: number; key: string }>()
  const select = (cell: Cell | undefined) => setCursor(cell && { atMs: cell.atMs, key: keys[cell.row] ?? '' })
  const selected = cursor && cellAt(model, times.indexOf(cursor.atMs), keys.indexOf(cursor.key))
  const [busiest] = cells.filter(({ atMs }) => atMs === times.at(-1)).sort((a, b) => b.load - a.load)
  const isOutage = ranges.some(({ available }) => !available) && map.columns.at(-1)?.unavailable !== undefined
  const shown = selected ?? busiest
  const open = (cell: Cell | undefined): void => {
    if (cell) location.assign(linkTo('ranges', { key: searchForKey(keys[cell.row] ?? '') }))
  }
  const under = ({ offsetX, offsetY }: MouseEvent) =>
    cellAt(
      model,
      Math.floor((offsetX * times.length) / width),
      (offsetY * keys.length) / (canvas.current?.clientHeight ?? 1),
    )
  const zoom = (factor: number) => {
    const center = shown && (selected || shown.load > 0) ? keys[shown.row] : undefined
    setParams({ ...zoomed(map.keys, keys, { center, factor }) })
  }
  const [drag, setDrag] = useState<readonly [fromY: number, toY: number]>()
  const dragged = drag && Math.abs(drag[1] - drag[0]) >= DRAG_MIN_PX ? drag.toSorted((a, b) => a - b) : undefined
  const onClick = (event: MouseEvent) => {
    setDrag(undefined)
    if (!dragged) return open(under(event))
    const [top = 0, bottom = 0] = dragged.map((y) => (y * keys.length) / (canvas.current?.clientHeight ?? 1))
    setParams({ from: keys[Math.floor(top)], to: keys[Math.ceil(bottom)] ?? part.endKey ?? '' })
  }
  const onKeyDown = (event: KeyboardEvent) => {
    if (!shown) return
    if (event.key === 'Enter') open(shown)
    if (event.key === '+' || event.key === '-') zoom(event.key === '+' ? 0.5 : 2)
    const { column, row, endRow } = shown
    const inRow = cells.filter((cell) => cell.row <= row && row < cell.endRow)
    const neighbors: Record<string, Cell | undefined> = {
      ArrowLeft: inRow.findLast((cell) => cell.column < column),
      ArrowRight: inRow.find((cell) => cell.column > column),
      ArrowUp: cellAt(model, column, row - 1),
      ArrowDown: cellAt(model, column, endRow),
    }
    if (!(event.key in neighbors)) return
    event.preventDefault()
    select(neighbors[event.key] ?? shown)
  }
  const keyStride = Math.ceil(keys.length / KEY_LABELS_MAX)
  const timeStride = Math.ceil((times.length * TIME_LABEL_PX) / Math.max(1, width))
  return (
    <>
      <div class="row">
        <Select
          label="Load"
          value={view.measure ?? ''}
          options={[
            ['', 'reads and writes'],
            ['reads', 'reads'],
            ['writes', 'writes'],
          ]}
          onChange={(measure) => setParams({ measure })}
        />
        <Select
          label="Last"
          value={view.minutes ?? ''}
          options={[
            ['', '15 min'],
            ['5', '5 min'],
            ['1', '1 min'],
          ]}
          onChange={(minutes) => setParams({ minutes })}
        />
        <span class="row">
          <button disabled={keys.length === 1} onClick={() => zoom(0.5)}>
            Zoom in
          </button>
          <button disabled={keys.length === map.keys.length} onClick={() => zoom(2)}>
            Zoom out
          </button>
          <button disabled={!view.from && !view.to} onClick={() => setParams({ from: '', to: '' })}>
            All keys
          </button>
        </span>
      </div>
      <div class="heat">
        <div class="keys" aria-hidden="true">
          {keys.map(
            (key, row) =>
              row % keyStride === 0 && (
                <span key={key} style={{ top: percent(row, keys) }}>
                  <Key value={key} charsMax={24} />
                </span>
              ),
          )}
        </div>
        <div>
          <canvas
            ref={canvas}
            tabIndex={0}
            role="application"
            aria-label="Heat map. Arrow keys select a cell; Enter opens its range; plus and minus zoom."
            onKeyDown={onKeyDown}
            onMouseDown={({ offsetY, button }) => button === 0 && setDrag([offsetY, offsetY])}
            onMouseMove={(event) => {
              select(under(event))
              setDrag((old) => old && [old[0], event.offsetY])
            }}
            onMouseLeave={() => {
              select(undefined)
              setDrag(undefined)
            }}
            onClick={onClick}
          />
          {dragged && (
            <span
              class="cursor"
              style={{
                left: 0,
                right: 0,
                top: `${dragged[0]}px`,
                height: `${(dragged[1] ?? 0) - (dragged[0] ?? 0)}px`,
              }}
            />
          )}
          {selected && (
            <span
              class="cursor"
              style={{
                left: percent(selected.column, times),
                width: percent(1, times),
                top: percent(selected.row, keys),
                height: percent(selected.endRow - selected.row, keys),
              }}
            />
          )}
          {loadMax === 0 && !cells.some(({ isUnavailable }) => isUnavailable) && (
            <p class="overlay">
              No recent load.
              {service === 'kv.store' && (
                <>
                  {' '}
                  Try <code>base-kv load --pattern hotspot</code>
                </>
              )}
            </p>
          )}
        </div>
        <div class="times" aria-hidden="true">
          {times.map(
            (atMs, column) =>
              column % timeStride === 0 &&
              column + timeStride / 2 < times.length && (
                <time key={atMs} style={{ left: percent(column, times) }}>
                  {time(atMs)}
                </time>
              ),
          )}
        </div>
      </div>
      <div class="row">
        <p class="grow" role="status" aria-live={selected ? 'polite' : 'off'}>
          {isOutage && !selected && <b>Some keys are unavailable now. </b>}
          {shown && (selected || shown.load > 0) && (
            <>
              {selected ? time(shown.atMs) : 'Busiest now'}:{' '}
              <b>{selected?.isUnavailable ? 'unavailable at some point' : `${number(shown.load)} keys/s`}</b>
              {shown.ranges > 1 && ` in the busiest of ${shown.ranges} ranges`} from <Key value={keys[shown.row]} /> to{' '}
              <Key value={keys[shown.endRow] ?? part.endKey} open="end" />
            </>
          )}
        </p>
        <ul class="legend">
          <li>
            <b>●</b> split
          </li>
          <li>
            <span class="hatched" /> unavailable at some point
          </li>
          {loadMax > 0 && (
            <li>
              0 <span class="ramp" /> {compact(loadMax)} keys/s, square-root scale
            </li>
          )}
        </ul>
      </div>
    </>
  )
}
