/**
 * Measures the memory that a node needs for its data. After a load the kernel counts over twice as much, because of
 * uncollected garbage and free pages that the C library retains. Both are released first, through the inspector that Node
 * opens on a signal.
 */
import { readFileSync } from 'node:fs'
import type { Child } from './children.ts'
import { anonymousBytes } from './process-stat.ts'
import { until } from './until.ts'

/** The environment for such a node. The inspector opens only on the signal. */
export const anyDebugPort = { NODE_OPTIONS: '--inspect-port=0' } as const

const OPENS_WITHIN_MS = 10_000

const TRIM = `process.getBuiltinModule('node:ffi')
  .dlopen('libc.so.6', { malloc_trim: { arguments: ['uint64'], return: 'int32' } }).functions.malloc_trim(0n)`
const CLOSE = `setTimeout(() => process.getBuiltinModule('inspector').close(), 50); 0`

export async function keptBytes({ pid, logFile }: Child): Promise<number> {
  const inspectorUrls = (): string[] => readFileSync(logFile, 'utf8').match(/ws:\S+/g) ?? []
  const before = inspectorUrls().length
  process.kill(pid, 'SIGUSR1')
  const url = await until('the inspector', OPENS_WITHIN_MS, async () => inspectorUrls()[before])
  const debug = await openDebugger(url)
  await debug.ask('HeapProfiler.collectGarbage')
  await debug.ask('Runtime.evaluate', { expression: TRIM })
  const bytes = anonymousBytes(pid)
  await debug.ask('Runtime.evaluate', { expression: CLOSE })
  debug.close()
  return bytes
}

interface Debugger {
  /** @throws Error when the node cannot do it */
  ask(method: string, params?: object): Promise<void>
  close(): void
}

interface Answer {
  readonly error?: { readonly message: string }
  readonly result?: { readonly exceptionDetails?: { readonly exception?: { readonly description?: string } } }
}

async function openDebugger(url: string): Promise<Debugger> {
  const socket = new WebSocket(url)
  const next = (event: 'open' | 'message'): Promise<Event> =>
    new Promise((resolve, reject) => {
      socket.addEventListener(event, resolve, { once: true })
      socket.addEventListener('error', () => reject(new Error(`${url} does not answer`)), { once: true })
    })
  await next('open')
  return {
    async ask(method, params = {}) {
      const answered = next('message')
      socket.send(JSON.stringify({ id: 1, method, params }))
      const { error, result } = JSON.parse(String(((await answered) as MessageEvent).data)) as Answer
      const flaw = error?.message ?? result?.exceptionDetails?.exception?.description
      if (flaw !== undefined) throw new Error(`${method}: ${flaw}`)
    },
    close: () => socket.close(),
  }
}
