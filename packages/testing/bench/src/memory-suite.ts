/** Whether memory grows under steady load: unary puts to random keys, and puts of new keys through the client library. */
import type { Children } from './children.ts'
import { clientLoad } from './client-suite.ts'
import { DEFAULT_KEYS } from './load/data-set.ts'
import { runLoad } from './load/generator.ts'
import type { OurSystem } from './our-cluster.ts'
import { anonymousBytes, peakRssBytes, rssBytes } from './process-stat.ts'
import { slope } from './statistics.ts'

export interface MemoryRow {
  readonly node: string
  readonly startBytes: number
  readonly endBytes: number
  /** The peak under load. */
  readonly peakBytes: number
  /** After reading keys from the entire key space. */
  readonly readBackBytes: number
  /** Least squares over the second half: caches and heaps have filled by then. */
  readonly bytesPerMinute: number
  /** The same without mapped files, whose pages the kernel takes back when it needs them. */
  readonly anonymousBytesPerMinute: number
  /** The peak of each minute. */
  readonly minutePeaks: readonly number[]
}

export interface MemoryResult {
  readonly seconds: number
  readonly nodes: readonly MemoryRow[]
}

const IN_FLIGHT = 32

export async function measureMemory(
  ours: OurSystem,
  { seconds, mark }: { readonly seconds: number; readonly mark: string },
  children: Children,
): Promise<MemoryResult> {
  const samples: { second: number; rssBytes: number[]; anonymousBytes: number[] }[] = []
  const startMs = performance.now()
  let peaks: readonly number[] = []
  let ended: unknown
  const sample = () => {
    try {
      for (const node of ours.nodes) node.check()
    } catch (thrown) {
      ended ??= thrown
      return
    }
    const second = (performance.now() - startMs) / 1_000
    if (second > seconds) return
    peaks = ours.nodes.map(({ pid }) => peakRssBytes(pid))
    samples.push({
      second,
      rssBytes: ours.nodes.map(({ pid }) => rssBytes(pid)),
      anonymousBytes: ours.nodes.map(({ pid }) => anonymousBytes(pid)),
    })
  }
  sample()
  const timer = setInterval(sample, 1_000)
  try {
    await Promise.all([
      runLoad(ours, { kind: 'put', keys: DEFAULT_KEYS, inFlight: IN_FLIGHT, seconds }),
      clientLoad(children, {
        endpoints: ours.endpoints,
        inFlight: IN_FLIGHT,
        warmUpSeconds: 0,
        seconds,
        mark: `c${mark}`,
        keys: 'new',
      }),
    ])
  } catch (thrown) {
    throw ended ?? thrown
  } finally {
    clearInterval(timer)
  }
  if (ended !== undefined) throw ended
  const minutes = Array.from({ length: Math.max(1, Math.floor(seconds / 60)) }, (_, minute) =>
    samples.filter(({ second }) => Math.floor(second / 60) === minute),
  )
  const half = samples.slice(Math.floor(samples.length / 2))
  return {
    seconds,
    nodes: ours.nodes.map(({ name, pid }, at) => ({
      node: name,
      startBytes: samples[0]?.rssBytes[at] ?? Number.NaN,
      endBytes: samples.at(-1)?.rssBytes[at] ?? Number.NaN,
      peakBytes: peaks[at] ?? Number.NaN,
      readBackBytes: rssBytes(pid),
      bytesPerMinute: 60 * slope(half.map(({ second, rssBytes: rss }) => [second, rss[at] as number])),
      anonymousBytesPerMinute: 60 * slope(half.map(({ second, anonymousBytes: own }) => [second, own[at] as number])),
      minutePeaks: minutes.map((minute) => Math.max(...minute.map(({ rssBytes: rss }) => rss[at] as number))),
    })),
  }
}
