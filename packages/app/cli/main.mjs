// The process behind `base-kv`. A clone runs a bundle, which starts faster; a package contains only the compiled modules.
import { existsSync } from 'node:fs'
import module from 'node:module'
import { fileURLToPath } from 'node:url'

if (existsSync(new URL('dist/base-kv.cjs', import.meta.url))) {
  module.enableCompileCache?.(fileURLToPath(new URL('dist/.compiled', import.meta.url)))
  module.createRequire(import.meta.url)('./dist/base-kv.cjs')
} else {
  await import('./dist/main.js')
}
