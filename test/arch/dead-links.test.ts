import { globSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from '@jest/globals'
import { deadLinks, deadReferences } from '../harness/dead-links.ts'
import { temporaryFolder } from '../harness/temporary-folder.ts'

const ROOT = join(import.meta.dirname, '../..')

test('the link check reports missing files, missing anchors and links that leave the folder', () => {
  const folder = temporaryFolder()
  try {
    writeFileSync(join(folder.path, 'b.md'), '# Keys, `TTL` and locks\n## Twice\n## Twice\n```sh\n# comment\n```\n')
    const live = ['b.md', 'b.md#keys-ttl-and-locks', 'b.md#twice-1', '#top', 'https://example.com/']
    const dead = ['c.md', 'b.md#comment', 'b.md#twice-2', '#twice', '..']
    const links = [...live, ...dead].map((link) => `[\`text\`](${link})`)
    writeFileSync(join(folder.path, 'a.md'), ['# Top', '`[code](c.md)`', ...links].join('\n'))
    expect(deadLinks(folder.path)).toEqual(dead.map((link) => `a.md -> ${link}`))
  } finally {
    folder.remove()
  }
})

test('every link in the manual and the READMEs resolves', () => {
  expect(deadLinks(ROOT).filter((link) => /^(docs\/|packages\/|README)/.test(link))).toEqual([])
})

test('the reference check reports missing pages and sections', () => {
  using folder = temporaryFolder()
  mkdirSync(join(folder.path, 'docs'))
  writeFileSync(join(folder.path, 'docs/a.md'), '## Here\n')
  writeFileSync(join(folder.path, 'a.ts'), "'see docs/a.md#here, docs/a.md#moved, docs/a.md or docs/b.md.'")
  expect(deadReferences(folder.path, ['a.ts'])).toEqual(['a.ts -> docs/a.md#moved', 'a.ts -> docs/b.md'])
})

test('every page and section that a hint, an error, an alert or the chart names exists', () => {
  const patterns = ['packages/*/*/src/**/*.{ts,tsx}', 'deploy/**/*.{yaml,tpl,txt,sh}', 'docs/prometheus/alerts.yaml']
  const files = globSync(patterns, { cwd: ROOT })
  expect(files).toContain('packages/admin/health/src/hints.ts')
  expect(deadReferences(ROOT, files)).toEqual([])
})

test('the hints of status name sections, so that the check above notices a procedure that moves', () => {
  const hints = readFileSync(join(ROOT, 'packages/admin/health/src/hints.ts'), 'utf8')
  expect(hints.match(/docs\/[\w/-]+\.md(?!#)/g)).toBeNull()
})
