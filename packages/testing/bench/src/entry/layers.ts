/** Attributes the samples of V8's CPU and heap profiles to layers and functions. */
import type { HeapProfiler, Profiler, Runtime } from 'node:inspector'
import { sum } from '../statistics.ts'

const CORE = 'Node.js core and event loop'
const GC = 'Garbage collection'
/** Work that follows the clock instead of the entries. It includes all that it calls. */
const PERIODIC = 'Size scans, balancers and gossip'
const OTHER = 'Other packages'

/** The first pattern that matches a script's URL names its layer. */
const PATTERNS: readonly (readonly [layer: string, url: RegExp])[] = [
  ['Load generator and in-memory network', /\/testing\/bench\/|\/rpc\/dist\/(testing\/)?memory-/],
  [PERIODIC, /\/(size-scan|range-sizes|balancing)\.js$|\/packages\/(balance\/runtime|cluster\/(overlay|swim))\//],
  ['rpc, protocol', /\/foundation\/(rpc|protocol)\/|\/node_modules\/@?protobufjs\//],
  ['server', /\/base-kv\/server\/dist\//],
  ['store', /\/base-kv\/store\/dist\//],
  ['raft', /\/base-kv\/raft\/dist\//],
  ['range', /\/base-kv\/range\/dist\//],
  ['storage', /\/base-kv\/storage\/dist\//],
  ['level', /\/node_modules\/[\w-]*level[\w-]*\//],
  ['kv-store', /\/services\/kv-store\//],
  [CORE, /^node:/],
]

export const LAYERS: readonly string[] = [...PATTERNS.map(([layer]) => layer), OTHER, GC]

/** Amounts by name. */
export type Amounts = Record<string, number>

export interface Breakdown {
  readonly layers: Amounts
  /** Without those of periodic work. */
  readonly functions: Amounts
}

interface CallTree {
  readonly callFrame: Runtime.CallFrame
  readonly selfSize: number
  readonly children: readonly CallTree[]
}

/** In bytes. */
export const allocationBreakdown = ({ head }: HeapProfiler.SamplingHeapProfile): Breakdown => breakdown(head)

/** In samples, without those of an idle event loop. */
export function cpuBreakdown({ nodes }: Pick<Profiler.Profile, 'nodes'>): Breakdown {
  const byId = new Map(nodes.map((node) => [node.id, node]))
  const treeOf = ({ callFrame, hitCount = 0, children = [] }: Profiler.ProfileNode): CallTree => ({
    callFrame,
    selfSize: callFrame.functionName === '(idle)' ? 0 : hitCount,
    children: children.map((id) => treeOf(byId.get(id) as Profiler.ProfileNode)),
  })
  return breakdown(treeOf(nodes[0] as Profiler.ProfileNode))
}

/** Built-in and native functions have no script, and belong to their caller's layer. */
function breakdown(root: CallTree): Breakdown {
  const { layers, functions }: Breakdown = { layers: {}, functions: {} }
  const visit = ({ callFrame, selfSize, children }: CallTree, callerLayer: string, caller: string): void => {
    const { url, lineNumber } = callFrame
    const name = callFrame.functionName || '(anonymous)'
    const scriptLayer = url && (PATTERNS.find(([, pattern]) => pattern.test(url))?.[0] ?? OTHER)
    const layer = name === '(garbage collector)' ? GC : callerLayer === PERIODIC ? PERIODIC : scriptLayer || callerLayer
    const place = /\/packages\/[\w-]+\/([\w-]+)\/(?:dist|src)\/(.*)/.exec(url)
    // Generated codecs are named by their whole namespace.
    const own = name.replace(/^\$root\..*\.(\w+\.\w+)$/, '$1')
    const label = place ? `${own} ${place[1]}/${place[2]}:${lineNumber + 1}` : caller ? `${own} < ${caller}` : own
    if (selfSize > 0) {
      layers[layer] = (layers[layer] ?? 0) + selfSize
      if (layer !== PERIODIC) functions[label] = (functions[label] ?? 0) + selfSize
    }
    for (const child of children) visit(child, layer, place ? label : caller)
  }
  visit(root, CORE, '')
  return { layers, functions }
}

export const total = (amounts: Amounts): number => sum(Object.values(amounts))

/** Multiplies all amounts by `factor`, and keeps only the largest functions, in descending order. */
export function scaled({ layers, functions }: Breakdown, factor: number, functionsMax: number): Breakdown {
  const largest = (amounts: Amounts, count: number): Amounts =>
    Object.fromEntries(
      Object.entries(amounts)
        .sort(([, a], [, b]) => b - a)
        .slice(0, count)
        .map(([name, amount]) => [name, amount * factor]),
    )
  return { layers: largest(layers, Infinity), functions: largest(functions, functionsMax) }
}
