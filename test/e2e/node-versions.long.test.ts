/** The installed package on the lowest release of each range in `engines`, and on releases that it excludes. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { root } from '../harness/cli.ts'
import { exerciseInstallation } from '../harness/exercise-installation.ts'
import { UserProject } from '../harness/installation.ts'

const TIMEOUT_MS = 600_000
const { engines, devDependencies } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'))
const lowest = (engines.node as string).split('||').map((range) => /\d+\.\d+\.\d+/.exec(range)![0])
const runtimes = new UserProject()
const project = new UserProject()

beforeAll(async () => {
  await project.install(...(await project.pack()), `aedes@${devDependencies.aedes}`)
}, TIMEOUT_MS)
afterAll(() => {
  runtimes[Symbol.dispose]()
  project[Symbol.dispose]()
})

async function testOn(version: string, name: string, body: () => Promise<void>): Promise<void> {
  const directory = await runtimes.installNode(version).catch((error: Error) => {
    process.stderr.write(`skipped, Node.js ${version} cannot be installed: ${error.message}\n`)
    return undefined
  })
  ;(directory ? test : test.skip)(
    `on Node.js ${version}, ${name}`,
    async () => {
      project.nodeDirectory = directory
      expect(await project.run('node', ['--version'])).toBe(`v${version}\n`)
      await body()
    },
    TIMEOUT_MS,
  )
}

for (const version of lowest) await testOn(version, 'commands and libraries work', () => exerciseInstallation(project))

await testOn('20.14.0', 'the command names the supported versions', () =>
  expect(project.run('base-kv', ['node', 'start'])).rejects.toThrow(`use Node.js ${engines.node}`),
)
