import { spawn } from 'node:child_process'
import { join } from 'node:path'
import { root } from '../launch/root.mjs'

const preload = join(root, 'scripts/launch/die-with-parent.mjs')
const groups = new Set()
let isStopping = false

for (const [signal, code] of Object.entries({ SIGINT: 130, SIGTERM: 143, SIGHUP: 129 })) {
  process.on(signal, () => {
    isStopping = true
    killAll('SIGTERM')
    setTimeout(() => {
      killAll('SIGKILL')
      process.exit(code)
    }, 3_000)
  })
}

/**
 * Runs one Node program in a process group of its own, output straight to ours; the group ends with it, with us, or when
 * the time is up. Gives the exit code (1 for a signal). `onStdout` and `onStderr` receive that stream's text instead.
 */
export function runStep(args, { timeoutMs = 10 * 60_000, env = {}, onStdout, onStderr } = {}) {
  // After a signal, a step that starts would outlive the SIGTERM and print results of an interrupted run.
  if (isStopping) return new Promise(() => {})
  return new Promise((resolve) => {
    const child = spawn(process.execPath, [`--import=${preload}`, ...args], {
      cwd: root,
      stdio: ['ignore', onStdout ? 'pipe' : 'inherit', onStderr ? 'pipe' : 'inherit'],
      env: { ...process.env, ...env },
      detached: true,
    })
    groups.add(child.pid)
    child.stdout?.setEncoding('utf8').on('data', onStdout)
    child.stderr?.setEncoding('utf8').on('data', onStderr)
    child.on('close', (code) => resolve(code ?? 1))
    const timer = setTimeout(() => {
      console.error(`took longer than ${timeoutMs / 1000} s, stopped: ${args.join(' ')}`)
      kill(child.pid, 'SIGKILL')
    }, timeoutMs)
    child.on('exit', (code) => {
      clearTimeout(timer)
      kill(child.pid, 'SIGKILL')
      groups.delete(child.pid)
      // A descendant in another process group can keep the pipes open.
      setTimeout(() => resolve(code ?? 1), 2_000).unref()
    })
  })
}

function killAll(signal) {
  for (const pid of groups) kill(pid, signal)
}

function kill(group, signal) {
  try {
    process.kill(-group, signal)
  } catch (thrown) {
    if (thrown.code !== 'ESRCH') throw thrown
  }
}
