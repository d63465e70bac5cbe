import { useContext, useEffect, useMemo, useRef, useState } from 'preact/hooks'
import type { HeatMap } from '@base-kv/history'
import { usePoll } from '../api/hooks.ts'
import { storePath } from '../api/request.ts'
import { useCluster } from '../cluster.ts'
import { Empty, Key, Loaded, Panel } from '../components/basics.tsx'
import { useWidth } from '../components/use-width.ts'
import { compact, number, time } from '../format.ts'
import { linkTo } from '../route.ts'
import { ThemeContext } from '../theme.ts'
import { drawHeat } from './draw-heat.ts'
import { type Cell, cellAt, heatModel } from './heat-model.ts'

const KEY_LABELS_MAX = 20
const TIME_LABEL_PX = 110

export function Heat() {
  const heat = usePoll<HeatMap>(storePath(useCluster().service, 'history/heat'), 2_500)
  return (
    <Panel title="Load by key and time" aside={<small>Each band is a range</small>}>
      <Loaded polled={heat}>
        {(map) => (map.keys.length > 0 ? <HeatPlot map={map} /> : <Empty>No range has been sampled yet.</Empty>)}
      </Loaded>
    </Panel>
  )
}

const percent = (part: number, { length }: readonly unknown[]) => `${(100 * part) / length}%`

function HeatPlot({ map }: { map: HeatMap }) {
  const { service } = useCluster()
  const model = useMemo(() => heatModel(map), [map])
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
  const shown = selected ?? busiest
  const open = (cell: Cell | undefined) => cell && location.assign(linkTo('ranges', { key: keys[cell.row] || 'hex:' }))
  const under = ({ offsetX, offsetY }: MouseEvent) =>
    cellAt(
      model,
      Math.floor((offsetX * times.length) / width),
      (offsetY * keys.length) / (canvas.current?.clientHeight ?? 1),
    )
  const onKeyDown = (event: KeyboardEvent) => {
    if (!shown) return
    if (event.key === 'Enter') open(shown)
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
            aria-label="Heat map. Arrow keys select a cell; Enter opens its range."
            onKeyDown={onKeyDown}
            onMouseMove={(event) => select(under(event))}
            onMouseLeave={() => select(undefined)}
            onClick={(event) => open(under(event))}
          />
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
          {loadMax === 0 && (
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
          {shown && (selected || shown.load > 0) && (
            <>
              {selected ? time(shown.atMs) : 'Busiest now'}: <b>{number(shown.load)} keys/s</b>
              {shown.ranges > 1 && ` in the busiest of ${shown.ranges} ranges`} from <Key value={keys[shown.row]} /> to{' '}
              <Key value={keys[shown.endRow]} open="end" />
            </>
          )}
        </p>
        <ul class="legend">
          <li>
            <b>●</b> split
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
