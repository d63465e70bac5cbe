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
  context.fillStyle = themeColor('text')
  context.strokeStyle = themeColor('panel')
  context.lineWidth = 1.5 * scale
  for (const { column, row } of cells.filter(({ isSplit }) => isSplit)) {
    context.beginPath()
    context.arc(x(column), y(row), 4 * scale, 0, 2 * Math.PI)
    context.fill()
    context.stroke()
  }
}
