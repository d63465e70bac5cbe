/**
 * How a node ended. A process that ends by itself leaves a note beside its log; a killed one cannot, so its supervisor or
 * the command that killed it does.
 */
import { closeSync, fstatSync, openSync, readFileSync, readSync, rmSync, writeFileSync } from 'node:fs'
import { KvError } from '@base-kv/base'
import { clusterCommand, exitPath, logPath } from './cluster-folder.ts'
import type { SpawnedNode } from './spawn-node.ts'

export interface NodeExit {
  readonly code: number | null
  readonly signal: string | null
  readonly at: string
}

/** Best effort: a full disk must not prevent a process from exiting or being killed. */
export function noteExit(path: string, code: number | null, signal: string | null): void {
  const exit: NodeExit = { code, signal, at: new Date().toISOString() }
  try {
    writeFileSync(path, JSON.stringify(exit) + '\n')
  } catch {
    rmSync(path, { force: true })
  }
}

export function readExit(folder: string, name: string): NodeExit | undefined {
  try {
    return JSON.parse(readFileSync(exitPath(folder, name), 'utf8')) as NodeExit
  } catch {
    return undefined
  }
}

/** "exit code 74", "killed by SIGKILL", "ended without a note (killed, or the machine went down)". */
export function showExit(exit: NodeExit | undefined): string {
  if (!exit) return 'no exit status recorded: killed externally or crashed'
  return exit.signal ? `killed by ${exit.signal}` : `exit code ${exit.code}`
}

/** Whether the log may explain the exit. A process that aborts, as when its heap is full, ends by a signal too. */
export const mayHaveFailed = (exit: NodeExit | undefined): boolean =>
  exit?.code !== 0 && exit?.signal !== 'SIGKILL' && exit?.signal !== 'SIGTERM'

/** The line below a status table. */
export function showStopped(one: { name: string; exit: NodeExit | null; lastLogLine: string }): string {
  const note = one.exit?.signal === 'SIGKILL' ? ', which leaves no trace in the log' : ''
  return `${one.name}: ${showExit(one.exit ?? undefined)}${note}; last log line: ${one.lastLogLine || '(none)'}\n`
}

/** @throws KvError with the code that fits the exit code of the node that ended */
export function requireAllAlive(folder: string, spawned: ReadonlyMap<string, SpawnedNode>): void {
  for (const [name, { child }] of spawned) {
    if (child.exitCode === null && child.signalCode === null) continue
    const exit = readExit(folder, name) ?? { code: child.exitCode, signal: child.signalCode, at: '' }
    const code = exit.code === 78 ? 'BadConfig' : exit.code === 74 ? 'StorageFailed' : 'InternalError'
    throw new KvError(
      code,
      `${name} did not start (${showExit(exit)}): ${lastLogLine(folder, name) || 'it logged nothing'}`,
      {
        hint: `see its log with \`${clusterCommand(folder, `logs ${name}`)}\``,
      },
    )
  }
}

/** A node repeats its progress every 3 s. */
const START_PROGRESS_KEPT_MS = 5_000
const TAIL_BYTES = 16 * 1024

/** The newest line of a node's log in a form for people; empty when there is none. */
export function lastLogLine(folder: string, name: string): string {
  const lines = readTail(logPath(folder, name)).split('\n').filter(Boolean)
  const last = lines.at(-1)
  return last === undefined ? '' : showLogLine(last)
}

/** What a node that takes long to start has just said about it; undefined if it has not. */
export function startProgress(folder: string, name: string): string | undefined {
  try {
    const line = readTail(logPath(folder, name)).trimEnd().split('\n').at(-1) ?? ''
    const { msg, time, store, step } = JSON.parse(line) as { msg: string; time: number; store: string; step: string }
    const isCurrent = msg === 'still opening the store' && Date.now() - time < START_PROGRESS_KEPT_MS
    return isCurrent ? `${name} is opening ${store}: ${step}` : undefined
  } catch {
    return undefined
  }
}

/** Log lines are JSON objects; others (an error before the log is open) stay as they are. */
export function showLogLine(line: string): string {
  try {
    const { level, time, msg, ...fields } = JSON.parse(line) as Record<string, unknown>
    const rest = Object.entries(fields)
      .filter(([key]) => key !== 'node' && key !== 'stack')
      .map(([key, value]) => `${key}=${typeof value === 'string' ? value : JSON.stringify(value)}`)
    const clock = typeof time === 'number' ? new Date(time).toISOString().slice(11, 23) : ''
    return [clock, levelName(level), msg, ...rest].filter(Boolean).join(' ')
  } catch {
    return line
  }
}

const levelName = (level: unknown): string =>
  ({ 10: 'trace', 20: 'debug', 30: 'info', 40: 'warn', 50: 'error', 60: 'fatal' })[Number(level)] ?? ''

function readTail(path: string): string {
  try {
    const file = openSync(path, 'r')
    try {
      const { size } = fstatSync(file)
      const tail = Buffer.alloc(Math.min(size, TAIL_BYTES))
      readSync(file, tail, 0, tail.length, size - tail.length)
      return tail.toString('utf8')
    } finally {
      closeSync(file)
    }
  } catch {
    return ''
  }
}
