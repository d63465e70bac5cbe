import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from '@jest/globals'
import { deadLinks } from '../harness/dead-links.ts'
import { temporaryFolder } from '../harness/temporary-folder.ts'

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
  expect(
    deadLinks(join(import.meta.dirname, '../..')).filter((link) => /^(docs\/|packages\/|README)/.test(link)),
  ).toEqual([])
})
