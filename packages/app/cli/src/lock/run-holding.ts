/** Runs a command so that it and its children have ended before another client can acquire the lock. */
import { type ChildProcess, spawn } from 'node:child_process'
import { randomUUID } from 'node:crypto'
import { once } from 'node:events'
import { closeSync, openSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { convertProcessSignalToExitCode } from 'node:util'
import { KvError, showBytes } from '@base-kv/base'
import type { Lock } from '@base-kv/client/internal'
import { escapeControls } from '../output/escape.ts'
import { GroupSignals } from './group-signals.ts'
import { describeRoot, ProcessTree, type TreeRoot } from './process-tree.ts'
import { KILL_AFTER_MS, systemMs, type WatchdogMessage } from './watchdog-protocol.ts'

/** Any other signal that ends this process leaves the command to the watchdog. */
const FORWARDED = ['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGQUIT', 'SIGUSR1', 'SIGUSR2', 'SIGALRM'] as const
const REPORT_MS = 100
/** How long before the lock can expire the command gets SIGTERM, as a share of the TTL. SIGKILL gets a quarter of that. */
const NOTICE_SHARE = 0.2
const KILL_NOTICE_SHARE = 0.25

const WATCHDOG = fileURLToPath(new URL('../../dist/lock/watchdog-main.js', import.meta.url))

export const say = (line: string): void => void process.stderr.write(`${escapeControls(line)}\n`)

/**
 * @returns the command's exit code
 * @throws KvError LeaseEnded if the lock was lost
 */
export async function runHolding(
  lock: Lock,
  ttlMs: number,
  [program = '', ...args]: readonly string[],
): Promise<number> {
  const marker = `BASE_KV_LOCK_RUN_${randomUUID().replaceAll('-', '')}`
  const noticeMs = Math.min(NOTICE_SHARE * ttlMs, KILL_AFTER_MS)
  let root: TreeRoot = { marker }
  let endsAtMs = 0
  const watchdog = startWatchdog()
  const report = (): WatchdogMessage => {
    // A lock that was deleted has no time left, but the command still gets time to stop.
    if (!lock.signal.aborted) endsAtMs = systemMs() + (lock.validForMs ?? ttlMs)
    const message = { root, terminateAtMs: endsAtMs - noticeMs, killAtMs: endsAtMs - KILL_NOTICE_SHARE * noticeMs }
    watchdog.stdin?.write(`${JSON.stringify(message)}\n`)
    return message
  }
  let deadlines = report()
  const env = {
    ...process.env,
    BASE_KV_LOCK_KEY: showBytes(lock.key),
    BASE_KV_LOCK_TOKEN: String(lock.token),
    [marker]: '1',
  }
  for (const [name, value] of Object.entries(process.env)) {
    if (value?.includes('\ufffd') && !/^(?:BASE_KV|npm)_/.test(name))
      say(`warning: the command gets the variable ${name} with U+FFFD in place of any bytes that are not UTF-8`)
  }
  // A session of its own identifies all descendants, but would take the terminal away from an interactive command.
  const detached = !hasTerminal()
  const group = detached ? null : new GroupSignals()
  // Installed first, so that no signal ends this process before the watchdog knows the command. They run later.
  const onSignal = (signal: NodeJS.Signals): void => forward(signal)
  for (const signal of FORWARDED) process.on(signal, onSignal)
  const child = spawn(program, args, { env, stdio: 'inherit', detached })
  if (child.pid !== undefined) root = describeRoot(marker, child.pid, detached)
  deadlines = report()
  const tree = new ProcessTree(root)
  const end = (sparesDaemons: boolean): Promise<void> => {
    const killAtMs = systemMs() + KILL_AFTER_MS
    return tree.end(() => systemMs() >= Math.min(killAtMs, deadlines.killAtMs), sparesDaemons)
  }
  const state = { isSignalled: false, ending: null as Promise<void> | null }
  const check = (): void => {
    // The deadline that the watchdog knows decides, even if a renewal has arrived since.
    const isLate = systemMs() >= deadlines.terminateAtMs
    if (lock.signal.aborted || isLate) state.ending ??= end(false)
    if (!isLate) deadlines = report()
  }
  const forward = (signal: NodeJS.Signals): void => {
    state.isSignalled = true
    // Children are recorded while their parents are still there.
    tree.pids()
    if (!group) child.kill(signal)
    else void group.wasSentToGroup().then((hasIt) => hasIt || child.kill(signal))
  }
  const timer = setInterval(check, REPORT_MS)
  lock.signal.addEventListener('abort', check)

  const exitCode = await exitCodeOf(child, program)
  check()
  const isLost = state.ending !== null
  const leftOver = isLost || state.isSignalled ? 0 : tree.pids(true).length
  if (leftOver > 0) say(`warning: ending ${leftOver} background processes of the command; start a daemon with setsid`)
  await (state.ending ?? end(!state.isSignalled))

  for (const signal of FORWARDED) process.off(signal, onSignal)
  lock.signal.removeEventListener('abort', check)
  clearInterval(timer)
  watchdog.kill('SIGKILL')
  group?.close()
  if (!isLost) return exitCode
  lock.signal.throwIfAborted()
  throw new KvError('LeaseEnded', 'the lease or lock has ended: it was not renewed in time')
}

function startWatchdog(): ChildProcess {
  const { NODE_OPTIONS: _, ...env } = process.env
  const watchdog = spawn(process.execPath, [WATCHDOG], { env, stdio: ['pipe', 'ignore', 'ignore'], detached: true })
  watchdog.on('error', ({ message }) => say(`warning: no watchdog protects the command (${message})`))
  // Ignore write errors: the watchdog exits once it has ended the command.
  watchdog.stdin?.on('error', () => {})
  return watchdog
}

function hasTerminal(): boolean {
  try {
    closeSync(openSync('/dev/tty', 'r'))
    return true
  } catch {
    return false
  }
}

const exitCodeOf = (child: ChildProcess, program: string): Promise<number> =>
  once(child, 'exit').then(
    ([code, signal]) => (code as number | null) ?? convertProcessSignalToExitCode(signal as NodeJS.Signals),
    ({ code }: NodeJS.ErrnoException) => {
      say(`error BAD_REQUEST: cannot run "${program}" (${code}); name an executable after --`)
      // As in a shell.
      return code === 'ENOENT' ? 127 : 126
    },
  )
