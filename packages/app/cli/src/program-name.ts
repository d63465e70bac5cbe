/** How the user runs this program, so that a suggested command can be pasted. */
import { basename, delimiter, dirname } from 'node:path'

const NPX = 'npx base-kv'
/** In a clone, npx takes seconds to read the workspaces. */
const IN_CLONE = 'bin/base-kv'

export function programName(env: NodeJS.ProcessEnv = process.env): string {
  // Every descendant of npx inherits its variables, so they must name this program.
  if (env.npm_command === 'exec' && /\bbase-kv\b/.test(env.npm_lifecycle_script ?? '')) return NPX
  if (/scripts\/launch\.mjs (?:start|tour)\b/.test(env.npm_lifecycle_script ?? '')) return IN_CLONE
  // Shells set `_` to the path of the program that they start.
  const path = env._ ?? ''
  if (!/^(?:[\w./@+-]*\/)?base-kv(?:\.mjs)?$/.test(path)) return 'base-kv'
  if (!env.PATH?.split(delimiter).includes(dirname(path))) return path
  // npm adds this directory to PATH only while it runs a script.
  return dirname(path).endsWith('node_modules/.bin') ? NPX : basename(path)
}

/** Rewrites the commands that a message suggests. Nodes and libraries cannot know how the program was started. */
export const asTyped = (message: string): string => message.replaceAll(/(?<=`)base-kv(?= )/g, () => programName())
