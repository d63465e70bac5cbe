import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { text } from 'node:stream/consumers'
import { fileURLToPath } from 'node:url'
import { expect, test } from '@jest/globals'

test('no scenario fails an operation that it should not, or is over a tenth worse than recorded', async () => {
  const main = fileURLToPath(new URL('main.ts', import.meta.url))
  const child = spawn(process.execPath, ['--no-warnings', '--conditions=source', main], {
    stdio: ['ignore', 'pipe', 'inherit'],
  })
  const [table, [code]] = await Promise.all([text(child.stdout), once(child, 'close')])
  process.stderr.write(table)
  expect({ code, failures: table.match(/^FAIL .*/gm) }).toEqual({ code: 0, failures: null })
}, 1_800_000)
