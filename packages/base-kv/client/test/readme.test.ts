import { expect, test } from '@jest/globals'
import { execFile } from 'node:child_process'
import { readFile } from 'node:fs/promises'
import { promisify } from 'node:util'
import { FakeCluster } from './fake-cluster.ts'

const packageFolder = new URL('..', import.meta.url)

const GUIDE_OUTPUT = ['red', '{ apples: 3 }', 'true', 'fruit/apple yellow', 'fruit/fig violet', 'fruit/pear green']

test.each([
  ['README.md', ['hello']],
  ['../../../docs/client.md', GUIDE_OUTPUT],
])('the first example of %s runs as it stands', async (page, output) => {
  const readme = await readFile(new URL(page, packageFolder), 'utf8')
  const example = /```js\n(.*?)```/s.exec(readme)?.[1] ?? ''
  const cluster = await FakeCluster.start(3)
  try {
    const endpoints = JSON.stringify(cluster.endpoints)
    const code = example.replace(/\['127\.0\.0\.1:7701'.*?\]/, endpoints).replace("'base-kv/", "'@base-kv/")
    expect(code).toContain(endpoints)
    const args = ['--no-warnings', '--conditions=source', '--input-type=module', '-e', code]
    const { stdout } = await promisify(execFile)(process.execPath, args, { cwd: packageFolder, timeout: 20_000 })
    expect(stdout.trim().split('\n')).toEqual(output)
  } finally {
    await cluster.stop()
  }
})
