/** Jest calls this to keep only the files of the phase that scripts/tasks/test.mjs is running. */
import { relative } from 'node:path'
import { root } from './launch/root.mjs'
import { tiers } from './tasks/test-tiers.ts'

async function filter(paths: readonly string[]): Promise<{ filtered: string[] }> {
  const { TEST_TIER: tier = '', TEST_PHASE: name } = process.env
  const phase = tiers[tier]?.find((one) => one.name === name)
  if (!phase) throw new Error(`tier ${tier} has no phase ${name}`)
  return { filtered: paths.filter((path) => phase.includes(relative(root, path))) }
}

// Jest loads this file with `require`, and calls the result.
export { filter as 'module.exports' }
