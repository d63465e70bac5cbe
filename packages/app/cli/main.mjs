// The process behind `base-kv`. A clone runs a bundle, which starts faster; a package contains only the compiled modules.
const args = process.argv.slice(2)
if (args.includes('get')) await (await import('./dist/quick-get.js')).tryQuickGet(args)

// Imported only now, because a quick `get` needs none of them.
const [{ existsSync }, { default: module }, { fileURLToPath }] = await Promise.all([
  import('node:fs'),
  import('node:module'),
  import('node:url'),
])
if (existsSync(new URL('dist/base-kv.cjs', import.meta.url))) {
  module.enableCompileCache?.(fileURLToPath(new URL('dist/.compiled', import.meta.url)))
  module.createRequire(import.meta.url)('./dist/base-kv.cjs')
} else {
  await import('./dist/main.js')
}
