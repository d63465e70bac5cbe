import { themeColor } from '../theme.ts'
import type { HeatModel } from './heat-model.ts'

const SHADES = 8
/** Boundaries between thinner cells would hide their color. */
const OUTLINED_MIN_PX = 6

export function drawHeat(canvas: HTMLCanvasElement, { keys, times, cells, loadMax }: HeatModel): void {
  const scale = devicePixelRatio
  canvas.width = canvas.clientWidth * scale
  canvas.height = canvas.clientHeight * scale
  const context = canvas.getContext('2d')
  if (!context) return
  const x = (column: number) => Math.round((column * canvas.width) / times.length)
  const y = (row: number) => Math.round((row * canvas.height) / keys.length)
  const shades = Array.from({ length: SHADES }, (_, shade) => themeColor(`heat-${shade}`))
  // Busy cells last and at least two pixels high, so that one hot range shows among thousands.
  for (const { column, row, endRow, load } of cells.toSorted((a, b) => a.load - b.load)) {
    const height = Math.max(2 * scale, y(endRow) - y(row))
    const gap = height >= OUTLINED_MIN_PX * scale ? Math.round(scale) : 0
    context.fillStyle = shades[load && Math.max(1, Math.round((SHADES - 1) * Math.sqrt(load / loadMax)))] ?? ''
    context.fillRect(x(column), y(row) + gap, x(column + 1) - x(column), height - gap)
  }
  context.fillStyle = hatching(context, Math.round(8 * scale)) ?? themeColor('bad')
  for (const { column, row, endRow } of cells.filter(({ isUnavailable }) => isUnavailable)) {
    context.fillRect(x(column), y(row), x(column + 1) - x(column), Math.max(2 * scale, y(endRow) - y(row)))
  }
  // Among many ranges, full-size dots would hide the load.
  const radius = Math.max(1.5 * scale, Math.min(4 * scale, canvas.height / keys.length / 4))
  context.fillStyle = themeColor('text')
  context.strokeStyle = themeColor('panel')
  context.lineWidth = radius / 3
  for (const { column, row } of cells.filter(({ isSplit }) => isSplit)) {
    context.beginPath()
    context.arc(x(column), y(row), radius, 0, 2 * Math.PI)
    context.fill()
    context.stroke()
  }
}

/** Diagonal stripes, which no shade of load can be mistaken for. */
function hatching(target: CanvasRenderingContext2D, size: number): CanvasPattern | null {
  const tile = Object.assign(document.createElement('canvas'), { width: size, height: size })
  const context = tile.getContext('2d')
  if (!context) return null
  context.fillStyle = themeColor('panel')
  context.fillRect(0, 0, size, size)
  context.strokeStyle = themeColor('bad')
  context.lineWidth = size / 5
  for (const offset of [-size, 0, size]) {
    context.moveTo(offset - size, 2 * size)
    context.lineTo(offset + 2 * size, -size)
  }
  context.stroke()
  return target.createPattern(tile, 'repeat')
}
