/** When the launcher builds. It runs in a miniature clone whose build only creates the output. */
import { execFileSync } from 'node:child_process'
import { cpSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from '@jest/globals'
import { root } from '../harness/cli.ts'
import { temporaryFolder } from '../harness/temporary-folder.ts'

const BUILD = `import { appendFileSync, mkdirSync, writeFileSync } from 'node:fs'
mkdirSync('packages/app/cli/dist', { recursive: true })
writeFileSync('packages/app/cli/dist/base-kv.cjs', '')
appendFileSync('builds', 'x')`
const LAUNCH = `import { ensureBuilt } from './scripts/launch/build.mjs'
await ensureBuilt(['packages/app/cli'], { quiet: true })`

test('it builds once, and again only after a source changed or an output was deleted', () => {
  using clone = temporaryFolder()
  const at = (path: string) => join(clone.path, path)
  for (const path of ['scripts', 'package.json', 'package-lock.json', 'tsconfig.base.json'])
    cpSync(join(root, path), at(path), { recursive: true })
  mkdirSync(at('packages/app/cli/src'), { recursive: true })
  writeFileSync(at('scripts/tasks/build.mjs'), BUILD)
  const buildsAfterLaunch = () => {
    execFileSync(process.execPath, ['--input-type=module', '-e', LAUNCH], { cwd: clone.path })
    return readFileSync(at('builds')).length
  }

  expect([buildsAfterLaunch(), buildsAfterLaunch()]).toEqual([1, 1])
  writeFileSync(at('packages/app/cli/src/main.ts'), '')
  expect([buildsAfterLaunch(), buildsAfterLaunch()]).toEqual([2, 2])
  rmSync(at('packages/app/cli/dist'), { recursive: true })
  expect([buildsAfterLaunch(), buildsAfterLaunch()]).toEqual([3, 3])
})
