// @ts-check
import { mkdirSync, readdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { gzipSync } from 'node:zlib'
import { build } from 'esbuild'
import { root } from '../launch/root.mjs'
import { workspaces } from './workspaces.mjs'

const sources = join(root, 'packages/admin/dashboard/src')
const target = join(root, 'packages/admin/http/dist/ui')

/**
 * Bundles the dashboard into the admin server's dist/, so that its libraries are not dependencies of the package.
 *
 * @returns {Promise<void>}
 */
export async function writeDashboard() {
  const notice = '/*! Third-party licenses: licenses.txt */'
  const { outputFiles } = await build({
    entryPoints: ['index.ts', 'styles/index.css'].map((entry) => ({ in: join(sources, entry), out: 'app' })),
    outdir: target,
    write: false,
    bundle: true,
    minify: true,
    format: 'esm',
    target: 'es2023',
    banner: { js: notice, css: notice },
    logLevel: 'warning',
  })
  mkdirSync(target, { recursive: true })
  for (const { path, contents } of outputFiles) write(basename(path), contents)
  for (const name of readdirSync(join(sources, 'static'))) write(name, readFileSync(join(sources, 'static', name)))
  const licenses = (workspaces['admin/dashboard']?.npm ?? [])
    .map((name) => `${name}\n\n${readFileSync(join(root, 'node_modules', name, 'LICENSE'), 'utf8')}`)
    .join('\n\n')
  write('licenses.txt', licenses)
  // Also uncompressed, for license scanners.
  writeFileSync(join(target, 'licenses.txt'), licenses)
}

/**
 * @param {string} name
 * @param {string | Uint8Array} contents
 */
function write(name, contents) {
  // Running nodes read these files, so replace them atomically.
  const temporary = join(target, `.${process.pid}`)
  writeFileSync(temporary, gzipSync(contents, { level: 9 }))
  renameSync(temporary, join(target, `${name}.gz`))
}
