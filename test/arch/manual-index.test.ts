import { globSync, readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { expect, test } from '@jest/globals'

const root = new URL('../../', import.meta.url)
const pages = globSync('*.md', { cwd: fileURLToPath(new URL('docs', root)) }).filter((page) => page !== 'README.md')

test.each([
  ['docs/README.md', /^- \[.+?\]\(([\w-]+\.md)\)/gm],
  ['README.md', /(?<=^\| (?:Start|Develop|Operate|Reference) .*)\]\(docs\/([\w-]+\.md)\)/gm],
])('%s lists every page of the manual once', (index, entry) => {
  const listed = Array.from(readFileSync(new URL(index, root), 'utf8').matchAll(entry), ([, page]) => page!)
  expect(listed.toSorted()).toEqual(pages.toSorted())
})
