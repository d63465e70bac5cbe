import { existsSync, globSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from '@jest/globals'
import { root } from '../harness/cli.ts'
import { exerciseInstallation } from '../harness/exercise-installation.ts'
import { expectFlippedBitToFail } from '../harness/flipped-bit.ts'
import { UserProject } from '../harness/installation.ts'

const TIMEOUT_MS = 600_000
const isRepository = existsSync(join(root, '.git'))
if (!isRepository) process.stderr.write('skipped, install from a git URL: this is not a git repository\n')

test(
  'an install compiles nothing, and works',
  async () => {
    using project = new UserProject()
    await project.install(...(await project.pack()))
    const addons = globSync('node_modules/**/*.node', { cwd: project.path })
    expect(addons.filter((path) => !/classic-level\/prebuilds\/|storage\/native\//.test(path))).toEqual([])
    await exerciseInstallation(project)
  },
  TIMEOUT_MS,
)

;(isRepository ? test : test.skip)(
  'an install from a git URL compiles LevelDB without the headers of Node.js, detects a flipped bit, and runs the tour',
  async () => {
    using project = new UserProject()
    const commit = await project.run('git', ['rev-parse', 'HEAD'], root)
    project.environment.npm_config_nodedir = project.path
    await project.install(`git+file://${root}#${commit.trim()}`)
    // The installation must have the binary itself.
    rmSync(join(project.path, '.cache'), { recursive: true })
    project.environment.CXX = 'no-such-compiler'
    await expectFlippedBitToFail(project)
    expect(await project.run('base-kv', ['tour', '--rounds', '1', '--keys', '50'])).toContain('acknowledged')
  },
  TIMEOUT_MS,
)

test(
  'a project that has aedes 1.2 shares it with the adapter, whose types name it',
  async () => {
    using project = new UserProject()
    await project.install('--ignore-scripts', 'aedes@1.2.0')
    await project.install('--ignore-scripts', ...(await project.pack()))
    expect(globSync('node_modules/{.,*/node_modules}/aedes', { cwd: project.path })).toEqual(['node_modules/aedes'])
  },
  TIMEOUT_MS,
)
