/** Jest and Lerna work without the npm scripts of the root package. */
import { spawnSync } from 'node:child_process'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { expect, test } from '@jest/globals'

const root = fileURLToPath(new URL('../../', import.meta.url))

function run(command: string, args: readonly string[], cwd: string): string {
  const env = { PATH: `${join(root, 'node_modules/.bin')}:${process.env.PATH}`, HOME: process.env.HOME }
  const { status, stdout, stderr } = spawnSync(command, args, { cwd, env, encoding: 'utf8' })
  return `${stdout}${stderr}exit ${status}`
}

test('jest runs one file without a Node.js flag', () => {
  expect(run('jest', ['packages/foundation/base/test/units.test.ts'], root)).toMatch(
    /Suites: 1 passed, 1 total[^]*exit 0$/,
  )
})

test('jest runs a file from the folder of its package', () => {
  expect(run('jest', ['test/hybrid-clock.test.ts'], join(root, 'packages/foundation/hlc'))).toMatch(
    /Suites: 1 passed[^]*exit 0$/,
  )
})

test('the test script of a package, which Lerna calls, runs its tests', () => {
  expect(run('npm', ['test'], join(root, 'packages/foundation/hlc'))).toMatch(/Tests: +\d+ passed[^]*exit 0$/)
})
