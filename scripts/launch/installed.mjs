// @ts-check
import { fileURLToPath } from 'node:url'

const main = new URL('../../dist/app/cli/main.mjs', import.meta.url)

/**
 * Runs the command of an installed package. Nothing is installed, built or written in the package.
 *
 * @param {string[]} args
 * @returns {Promise<void>}
 */
export async function runInstalled(args) {
  const { isBundledCommand, runBundle } = await import(new URL('dist/startup/key-bundle.js', main).href)
  if (isBundledCommand(args)) return runBundle()
  if (!['node', 'mqtt'].includes(args[0] ?? '') || args[1] !== 'start') return import(main.href)
  const { requireUtf8 } = await import(new URL('dist/startup/require-utf8.js', main).href)
  requireUtf8(args)
  // A node or broker needs V8 flags and allocator settings that take effect only when a process starts.
  const { nodeProcess } = await import(new URL('dist/startup/node-process.js', main).href)
  /** @type {{ flags: string[], environment: Record<string, string> }} */
  const { flags, environment } = nodeProcess()
  for (const [name, value] of Object.entries(environment)) process.env[name] ??= value
  const { become } = await import('./become.mjs')
  become([...flags, fileURLToPath(main), ...args], { diesWith: null })
}
