/** Which Node.js a clone accepts. The launcher runs in a miniature clone, with a stand-in for npm. */
import { spawnSync } from 'node:child_process'
import { cpSync, existsSync, mkdirSync, writeFileSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { expect, test } from '@jest/globals'
import { root } from '../harness/cli.ts'
import { preload } from '../harness/preload.ts'
import { temporaryFolder } from '../harness/temporary-folder.ts'

function launchOn(version: string, [script = '', ...args]: string[]) {
  using clone = temporaryFolder()
  const at = (path: string) => join(clone.path, path)
  for (const path of ['bin', 'scripts', 'package.json', 'package-lock.json'])
    cpSync(join(root, path), at(path), { recursive: true })
  writeFileSync(at('scripts/arch.mjs'), 'console.log(process.execPath)')
  mkdirSync(at('tools'))
  writeFileSync(at('tools/npm'), '#!/bin/sh\nmkdir -p node_modules', { mode: 0o755 })
  const imitation = preload(`Object.defineProperty(process.versions, 'node', { value: '${version}' })`)
  const { status, stdout, stderr } = spawnSync(process.execPath, [imitation, at(script), ...args], {
    env: { PATH: [at('tools'), process.env.PATH].join(delimiter) },
    encoding: 'utf8',
  })
  return { status, stdout: stdout.trim(), stderr, hasDownloaded: existsSync(at('node_modules')) }
}

test.each(['26.15.0', '28.1.0'])("a clone runs on the user's Node.js %s", (version) => {
  expect(launchOn(version, ['scripts/launch.mjs', 'arch'])).toMatchObject({
    status: 0,
    stdout: process.execPath,
    hasDownloaded: true,
  })
})

test.each([
  ['20.15.0', 'scripts/launch.mjs'],
  ['24.0.0', 'scripts/package/prepare.mjs'],
  ['26.9.0', 'bin/base-kv.mjs'],
])('Node.js %s is refused by %s before the download', (version, script) => {
  expect(launchOn(version, [script, 'start'])).toMatchObject({
    status: 1,
    stderr: `error LAUNCH: base-kv does not run on Node.js ${version}; use Node.js 26.15 or later\n`,
    hasDownloaded: false,
  })
})
