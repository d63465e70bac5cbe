// Compiles what changed. A stamp of all sources (path, size, time) says in a few milliseconds that there is nothing to do.
import { spawnSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { existsSync, mkdirSync, readFileSync, readdirSync, statSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { LaunchError } from './launch-error.mjs'
import { oneAtATime } from './one-at-a-time.mjs'
import { root } from './root.mjs'
import { subfolders } from './subfolders.mjs'

const say = (text) => console.error(`base-kv: ${text}`)

/** `projects` are folders with a tsconfig.json, whose references are built too, or `dist` for the whole package. */
export async function ensureBuilt(projects, { quiet }) {
  const stampFile = join(root, `node_modules/.cache/base-kv/built-${projects.join('+').replaceAll('/', '-')}`)
  const upToDate = (stamp) =>
    projects.every((folder) => existsSync(join(root, folder))) &&
    existsSync(stampFile) &&
    readFileSync(stampFile, 'utf8') === stamp + outputsStamp()
  if (upToDate(sourcesStamp())) return
  await oneAtATime(say, async () => {
    const stamp = sourcesStamp()
    if (upToDate(stamp)) return
    const begun = Date.now()
    if (!quiet) say('building …')
    const { status } = spawnSync(process.execPath, [join(root, 'scripts/tasks/build.mjs'), ...projects], {
      cwd: root,
      stdio: ['ignore', 2, 2],
    })
    if (status !== 0) throw new LaunchError('the sources do not compile', 'see the compiler’s messages above')
    mkdirSync(dirname(stampFile), { recursive: true })
    writeFileSync(stampFile, stamp + outputsStamp())
    if (!quiet) say(`built in ${((Date.now() - begun) / 1000).toFixed(1)} s`)
  })
}

function sourcesStamp() {
  const hash = createHash('sha256')
  const add = (path) => {
    const { size, mtimeMs } = statSync(path)
    hash.update(`${path} ${size} ${mtimeMs}\n`)
  }
  const walk = (folder) => {
    for (const entry of readdirSync(folder, { withFileTypes: true })) {
      const path = join(folder, entry.name)
      if (entry.isDirectory()) walk(path)
      else add(path)
    }
  }
  // The one file that runs holds our dependencies too.
  for (const file of [
    'tsconfig.base.json',
    'package-lock.json',
    'scripts/tasks/bundle.mjs',
    'scripts/package/assemble.mjs',
    'scripts/package/bundling.mjs',
    'scripts/package/dashboard.mjs',
    'scripts/package/declarations.mjs',
    'scripts/package/key-commands.mjs',
    'scripts/package/stale-output.mjs',
  ])
    add(join(root, file))
  for (const folder of packageFolders())
    for (const part of ['src', 'generated']) if (existsSync(join(folder, part))) walk(join(folder, part))
  return hash.digest('hex')
}

// What was built must still be there.
function outputsStamp() {
  return [
    join(root, 'packages/app/cli/dist/base-kv.cjs'),
    join(root, 'packages/admin/http/dist/ui/app.js.gz'),
    ...packageFolders().map((folder) => join(folder, 'dist/tsconfig.tsbuildinfo')),
  ]
    .map((path) => Number(existsSync(path)))
    .join('')
}

function packageFolders() {
  const packages = join(root, 'packages')
  return subfolders(packages).flatMap((group) =>
    subfolders(join(packages, group)).map((name) => join(packages, group, name)),
  )
}
