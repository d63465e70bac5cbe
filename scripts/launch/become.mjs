import { spawn } from 'node:child_process'
import { constants } from 'node:os'
import { pathToFileURL } from 'node:url'
import { join } from 'node:path'
import { root } from './root.mjs'

const KILL_AFTER_MS = 9_000
const preload = pathToFileURL(join(root, 'scripts/launch/die-with-parent.mjs')).href

/**
 * Becomes `node args`: replaces this process where the runtime can (Node 22.15 and newer), else runs it as a child that
 * gets our signals, dies with us, and whose exit code is ours. `diesWith`: who started us, when it also ends with that; else null.
 */
export async function become(node, args, { diesWith }) {
  const env = { ...process.env, UV_THREADPOOL_SIZE: process.env.UV_THREADPOOL_SIZE ?? '24' }
  const BASE_KV_STARTED_BY = JSON.stringify(diesWith)
  if (typeof process.execve === 'function') {
    const preloads = diesWith ? [`--import=${preload}`] : []
    process.execve(node, [node, ...preloads, ...args], diesWith ? { ...env, BASE_KV_STARTED_BY } : env)
  }
  if (diesWith) {
    process.env.BASE_KV_STARTED_BY = BASE_KV_STARTED_BY
    await import('./die-with-parent.mjs')
  }
  const child = spawn(node, [`--import=${preload}`, ...args], { stdio: 'inherit', env })
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) {
    process.on(signal, () => {
      child.kill(signal)
      // A server, which does not end with its starter, reloads its files on SIGHUP and keeps running.
      if (signal === 'SIGHUP' && !diesWith) return
      setTimeout(() => child.kill('SIGKILL'), KILL_AFTER_MS).unref()
    })
  }
  child.on('error', (error) => {
    console.error(`error LAUNCH: ${node} does not start (${error.message}); delete node_modules and try again`)
    process.exit(1)
  })
  child.on('exit', (code, signal) => process.exit(code ?? 128 + constants.signals[signal]))
}
