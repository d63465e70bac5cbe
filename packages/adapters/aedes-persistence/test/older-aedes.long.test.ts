/** Runs this package's other tests with the older versions of aedes that the adapter supports. */
import { execFile } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { expect, test } from '@jest/globals'

const root = fileURLToPath(new URL('../../../..', import.meta.url))

test.each(['aedes-1.2', 'aedes-1.3'])(
  'the tests pass with %s',
  async (TEST_AEDES) => {
    const jest = ['node_modules/jest/bin/jest.js', '--runInBand', '--selectProjects=unit']
    const { stderr } = await promisify(execFile)(
      process.execPath,
      [...jest, '--testPathPatterns=/aedes-persistence/'],
      {
        cwd: root,
        env: { PATH: process.env.PATH, TEST_AEDES },
      },
    )
    expect(stderr).toMatch(/^Tests: +(\d+) passed, \1 total$/m)
  },
  600_000,
)
