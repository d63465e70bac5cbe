// `npm run pack:client`: writes the client-only tarball and prints its name. Other arguments are passed to `npm pack`.
import { spawnSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { clientPackage } from '../package/client-package.ts'

const folder = mkdtempSync(join(tmpdir(), 'base-kv-client-'))
try {
  for (const [path, contents] of await clientPackage()) {
    mkdirSync(dirname(join(folder, path)), { recursive: true })
    writeFileSync(join(folder, path), contents)
  }
  const { status, error } = spawnSync('npm', ['pack', folder, '--loglevel=error', ...process.argv.slice(2)], {
    stdio: 'inherit',
  })
  if (error) throw error
  process.exitCode = status ?? 1
} finally {
  rmSync(folder, { recursive: true, force: true })
}
