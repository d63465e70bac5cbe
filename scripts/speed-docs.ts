// Fills the `<!-- bench:NAME -->` sections of the docs from the result files in bench/. With --check, only compares.
import { readFileSync, writeFileSync } from 'node:fs'
import { sections } from '../packages/testing/bench/src/doc-sections.ts'

const SECTION = /(<!-- bench:([\w-]+) -->\n)[^]*?(<!-- \/bench -->)/g

for (const page of ['README.md', 'docs/deploy.md', 'docs/speed.md', 'docs/internals/performance.md']) {
  const path = new URL(`../${page}`, import.meta.url)
  const current = readFileSync(path, 'utf8')
  const generated = current.replace(SECTION, (_match, start: string, name: string, end: string) => {
    const render = sections[name]
    if (!render) throw new Error(`${page}: there is no benchmark section named ${name}`)
    return `${start}${render()}\n${end}`
  })
  if (generated === current) continue
  if (process.argv.includes('--check')) {
    console.error(`${page} disagrees with the results in bench/; run \`npm run docs\``)
    process.exitCode = 1
  } else writeFileSync(path, generated)
}
