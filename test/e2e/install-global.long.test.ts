/** It is apart from the other installation tests, because a chaos run needs both cores. */
import { join } from 'node:path'
import { expect, test } from '@jest/globals'
import { UserProject } from '../harness/installation.ts'

test('a global install runs the chaos command', async () => {
  using project = new UserProject()
  await project.install('--global', '--prefix', project.path, ...(await project.pack()))
  const args = ['chaos', '--profile', 'kills', '--seconds', '10', '--seed', '1']
  expect(await project.run(join(project.path, 'bin/base-kv'), args)).toContain('PASS')
}, 600_000)
