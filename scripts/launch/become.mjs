import { pathToFileURL } from 'node:url'
import { join } from 'node:path'
import { root } from './root.mjs'

const preload = pathToFileURL(join(root, 'scripts/launch/die-with-parent.mjs')).href

/** Replaces this process with `node args`. `diesWith`: who started us, when it also ends with that; else null. */
export function become(args, { diesWith }) {
  const node = process.execPath
  const env = { ...process.env, UV_THREADPOOL_SIZE: process.env.UV_THREADPOOL_SIZE ?? '24' }
  if (diesWith) env.BASE_KV_STARTED_BY = JSON.stringify(diesWith)
  process.execve(node, [node, ...(diesWith ? [`--import=${preload}`] : []), ...args], env)
}
