import { existsSync, globSync, readFileSync } from 'node:fs'
import { dirname, join, relative } from 'node:path'

/** Inline links and images, reference definitions, and HTML attributes. */
const LINK = /\]\(([^)\s]+)[^)]*\)|^\[[^\]]+\]: +(\S+)|\b(?:href|src)="([^"]+)"/gm

/** Lists the relative links in a folder's Markdown files whose file or anchor does not exist in that folder. */
export function deadLinks(folder: string): string[] {
  const pages = globSync('**/*.md', { cwd: folder, exclude: ['node_modules/**'] })
  return pages.flatMap((page) => {
    const text = withoutCodeBlocks(join(folder, page)).replace(/`[^`\n]*`/g, '')
    return [...text.matchAll(LINK)]
      .map(([, inline, reference, html]) => (inline ?? reference ?? html)!)
      .filter((link) => !/^[a-z]+:/.test(link) && !resolves(folder, page, link))
      .map((link) => `${page} -> ${link}`)
  })
}

/** Lists the pages and sections of the manual, such as `docs/backup.md#restore`, that these files name but that do not exist. */
export function deadReferences(root: string, files: readonly string[]): string[] {
  return files.flatMap((file) =>
    Array.from(readFileSync(join(root, file), 'utf8').matchAll(/\bdocs\/[\w/-]+\.md(?:#[\w-]+)?/g), ([link]) => link)
      .filter((link) => !resolves(root, 'README.md', link))
      .map((link) => `${file} -> ${link}`),
  )
}

function resolves(folder: string, page: string, link: string): boolean {
  const [path, anchor] = link.split('#').map(decodeURIComponent)
  const target = path ? join(folder, dirname(page), path) : join(folder, page)
  if (relative(folder, target).startsWith('..') || !existsSync(target)) return false
  return !anchor || !target.endsWith('.md') || anchorsOf(target).has(anchor)
}

/** The anchors that GitHub gives a page's headings, and its explicit ones. */
function anchorsOf(file: string): Set<string> {
  const text = withoutCodeBlocks(file)
  const anchors = new Set(Array.from(text.matchAll(/<a (?:id|name)="([^"]+)"/g), ([, id]) => id!))
  for (const [, heading] of text.matchAll(/^#+ +(.+)$/gm)) {
    const slug = heading!
      .toLowerCase()
      .replace(/\]\([^)]*\)|[^\p{L}\p{N} _-]/gu, '')
      .replaceAll(' ', '-')
    let anchor = slug
    for (let count = 1; anchors.has(anchor); count++) anchor = `${slug}-${count}`
    anchors.add(anchor)
  }
  return anchors
}

const withoutCodeBlocks = (file: string): string => readFileSync(file, 'utf8').replace(/^ *```[^]*?^ *```/gm, '')
