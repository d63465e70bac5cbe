import { execFileSync } from 'node:child_process'
import { open } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, test } from '@jest/globals'
import { startCli } from '../harness/cli.ts'
import { temporaryFolder } from '../harness/temporary-folder.ts'

test.each(['node', 'mqtt'])('SIGHUP does not end `%s start` while it reads its configuration', async (server) => {
  using folder = temporaryFolder()
  const config = join(folder.path, 'config.yaml')
  execFileSync('mkfifo', [config])
  const cli = startCli([server, 'start', '--config', config])
  // Opening a named pipe waits for its reader.
  const pipe = await open(config, 'w')
  await pipe.write('unknownSetting: 1\n')
  cli.child.kill('SIGHUP')
  await pipe.close()
  expect(await cli.ended).toMatchObject({ code: 78, signal: null })
})
