/** What a new user reads while installing. The tests share one fresh copy of the repository, and run in order. */
import { appendFileSync, cpSync, existsSync, readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { freeBasePort } from '@base-kv/test-kit'
import { root } from '../harness/cli.ts'
import { NATIVE_FOLDER, UserProject } from '../harness/installation.ts'

const TIMEOUT_MS = 600_000
const { version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'))
const user = new UserProject()
const clone = join(user.path, 'clone')
const tarball = join(clone, `base-kv-${version}.tgz`)
const isRepository = existsSync(join(root, '.git'))
if (!isRepository) process.stderr.write('skipped, output of an installation: this is not a git repository\n')
const step = (name: string, body: () => Promise<void>) => (isRepository ? test : test.skip)(name, body, TIMEOUT_MS)

beforeAll(async () => {
  if (!isRepository) return
  const files = await user.run('git', ['ls-files', '-z', '--cached', '--others', '--exclude-standard'], root)
  for (const file of files.split('\0')) {
    if (file !== '' && existsSync(join(root, file))) cpSync(join(root, file), join(clone, file))
  }
  // Saves the clone a compilation.
  cpSync(NATIVE_FOLDER, join(user.path, '.cache/base-kv/leveldb'), { recursive: true })
  // These depend on the registry and on npm's own release, not on base-kv.
  Object.assign(user.environment, { npm_config_audit: 'false', npm_config_update_notifier: 'false' })
}, TIMEOUT_MS)
afterAll(() => user[Symbol.dispose]())

/** Expects success in at most `maxLines` lines, none of them a warning. @returns the output */
async function quietly(command: string, cwd: string, maxLines: number): Promise<string> {
  const { code, lines } = await user.transcript(command, cwd)
  const warnings = lines.filter((line) => /warn|deprecat|error/i.test(line))
  expect({ code, warnings, excess: lines.slice(maxLines, maxLines + 20) }).toEqual({
    code: 0,
    warnings: [],
    excess: [],
  })
  return lines.join('\n')
}

/** The size of the tarballs that npm installed into `folder`, read from npm's cache. */
async function downloadedBytes(folder: string): Promise<number> {
  const cache = (await user.run('npm', ['config', 'get', 'cache'])).trim()
  const { packages } = JSON.parse(readFileSync(join(folder, 'node_modules/.package-lock.json'), 'utf8'))
  const digests = new Set(Object.values<{ integrity?: string }>(packages).flatMap(({ integrity }) => integrity ?? []))
  let bytes = 0
  for (const digest of digests) {
    const [algorithm, base64] = digest.split('-')
    const hex = Buffer.from(base64!, 'base64').toString('hex')
    bytes += statSync(join(cache, '_cacache/content-v2', algorithm!, hex.replace(/^(..)(..)/, '$1/$2/'))).size
  }
  return bytes
}

step("a failed download shows npm's error, even with --silent", async () => {
  const offline = `npm_config_offline=true npm_config_cache=${user.path}/empty-cache`
  const { code, lines } = await user.transcript(`${offline} npm start --silent`, clone)
  expect(code).toBe(1)
  expect(lines.join('\n')).toMatch(/ENOTCACHED[^]*error LAUNCH: `npm ci` failed/)
})

step('npm start in a fresh clone says how much it downloads, and runs a cluster', async () => {
  const port = await freeBasePort(3)
  try {
    const printed = await quietly(`npm start -- --detach --base-port ${port}`, clone, 25)
    expect(printed).toContain(`127.0.0.1:${port + 1}`)
    const announcedBytes = Number(/downloading .* (\d+) MB/.exec(printed)?.[1]) * 1e6
    expect(Math.abs((await downloadedBytes(clone)) / announcedBytes - 1)).toBeLessThan(0.15)
  } finally {
    await user.transcript('node bin/base-kv.mjs cluster down', clone)
  }
})

step('npm pack prints the name of the tarball, which omits unlinked sources and unreachable declarations', async () => {
  expect(await quietly('npm pack', clone, 4)).toContain(`building the package …\nbase-kv-${version}.tgz`)
  const files = (await user.run('tar', ['-tzf', tarball])).split('\n')
  expect(files.filter((file) => file.includes('/src/')).length).toBeLessThan(500)
  expect(files.filter((file) => file.endsWith('.d.ts')).length).toBeLessThan(500)
})

step('the documented global install prints no warning', async () => {
  await quietly(`npm install -g --ignore-scripts --prefix ${user.path}/global ${tarball}`, user.path, 3)
  expect(await user.run(join(user.path, 'global/bin/base-kv'), ['--version'])).toContain(version)
})

step('with scripts enabled, npm warns at most about the install scripts of two libraries', async () => {
  const { code, lines } = await user.transcript(`npm install ${tarball}`)
  const known = /^npm warn install-scripts(?:$| \S| {3}(?:classic-level|protobufjs)@)/
  expect([code, lines.filter((line) => /warn/.test(line) && !known.test(line))]).toEqual([0, []])
  expect(lines.length).toBeLessThan(10)
})

step("a failed build shows the compiler's error", async () => {
  appendFileSync(join(clone, 'packages/app/cli/src/main.ts'), "export const broken: number = 'text'\n")
  const { code, lines } = await user.transcript('npm pack', clone)
  expect(code).not.toBe(0)
  expect(lines.join('\n')).toMatch(/main\.ts.*error TS2322/)
})
