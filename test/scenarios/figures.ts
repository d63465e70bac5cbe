/** The files in figures/: `recorded.json`, which CI enforces, and one for each release. */
import { readFileSync, writeFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { format, resolveConfig } from 'prettier'
import type { Figures } from './judge.ts'

export type FiguresByRow = Record<string, Figures>

const pathOf = (name: string): string => fileURLToPath(new URL(`figures/${name}.json`, import.meta.url))

export const readFigures = (name: string): FiguresByRow => JSON.parse(readFileSync(pathOf(name), 'utf8'))

export async function writeFigures(name: string, figures: FiguresByRow): Promise<void> {
  const filepath = pathOf(name)
  writeFileSync(filepath, await format(JSON.stringify(figures), { ...(await resolveConfig(filepath)), filepath }))
}
