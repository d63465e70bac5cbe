// The process behind `base-kv`. A clone runs a bundle, which starts faster; a package contains only the compiled modules.
import { existsSync } from 'node:fs'
import module from 'node:module'
import { fileURLToPath } from 'node:url'

// A server installs its own handler only once it has loaded. Until then, a renewal hook's SIGHUP would end it.
const [command, action] = process.argv.slice(2)
if ((command === 'node' || command === 'mqtt') && action === 'start') process.on('SIGHUP', () => {})

if (existsSync(new URL('dist/base-kv.cjs', import.meta.url))) {
  module.enableCompileCache(fileURLToPath(new URL('dist/.compiled', import.meta.url)))
  module.createRequire(import.meta.url)('./dist/base-kv.cjs')
} else {
  await import('./dist/main.js')
}
