/**
 * The data of the suite `services`. Topics form two trees: one of three levels with 100 names each, and one of seven levels, a
 * hundredth of the size, with 10 names in each of the first four. One wildcard in the first tree and two in the second both
 * match 100 topics, so every filter shape has equally many results and only the search differs.
 */

/** A filter pattern with one character per level: `=` for the topic's own name, `+` or `#`. */
export interface Shape {
  readonly text: string
  /** Of the tree with seven levels. */
  readonly isDeep: boolean
}

const flat = ['+==', '=+=', '==+', '==#'].map((text): Shape => ({ text, isDeep: false }))
const deep = ['+==+===', '=++===+', '==++===', '++==#', '=+=#', '==#'].map((text): Shape => ({ text, isDeep: true }))
export const shapes: readonly Shape[] = [...flat, ...deep]

/** The size of the second tree, and the number of wildcard filters, for a given number of entries. */
export const fewOf = (entries: number): number => Math.ceil(entries / 100)

/** The levels of topic `i` of a tree. */
const levelsOf = (i: number, isDeep: boolean): readonly string[] =>
  isDeep
    ? [`p${i % 10}`, `h${digit(i, 10)}`, `l${digit(i, 100)}`, `c${digit(i, 1_000)}`, 'machine', 'sensor', 'value']
    : [`s${i % 100}`, `d${Math.floor(i / 100) % 100}`, `m${Math.floor(i / 10_000)}`]

const digit = (i: number, place: number): number => Math.floor(i / place) % 10

export const topicOf = (i: number, isDeep: boolean): string => levelsOf(i, isDeep).join('/')

/** The filter of a shape that matches topic `i`. */
export function filterOf(i: number, { text, isDeep }: Shape): string {
  const levels = levelsOf(i, isDeep)
  return Array.from(text, (wanted, at) => (wanted === '=' ? levels[at] : wanted)).join('/')
}

/** The filter of route `i`: first wildcard filters, equally many per shape, then seven-level topics, then the rest. */
export function routeOf(i: number, entries: number): string {
  const few = fewOf(entries)
  const shape = shapes[Math.floor((i * shapes.length) / few)]
  if (shape) return filterOf(scattered(i, shape.isDeep ? few : entries), shape)
  return topicOf(i, i < 2 * few)
}

/** A permutation of `count` indexes in which neighbours are far apart. */
export const scattered = (i: number, count: number): number => (i * 7_919) % count

const READINGS = ['sensor', 'time', 'temperature', 'humidity', 'pressure', 'light', 'noise', 'battery', 'wind', 'rain']

/** A typical sensor message of about 200 bytes, with repeating names and varying numbers. */
export const packetOf = (i: number): Uint8Array =>
  Buffer.from(
    JSON.stringify(Object.fromEntries(READINGS.map((name, at) => [name, readingOf(i * READINGS.length + at)]))),
  )

const readingOf = (i: number): number => Math.imul(i + 1, 0x9e37_79b1) >>> 0
