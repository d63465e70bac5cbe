import { expect, test } from '@jest/globals'
import stringWidth from 'string-width'
import type { ClusterHealth } from '@base-kv/health'
import { briefHealth, showHealth } from '../src/output/show-health.ts'
import { pagedTable, table } from '../src/output/table.ts'

test('columns align by display width', () => {
  const rows = ['日本語', '👩‍👩‍👧', 'e\u0301'].map((key) => [key, 1])
  expect(table(['KEY', 'N'], rows)).toBe('KEY     N\n日本語  1\n👩‍👩‍👧      1\ne\u0301       1\n')
})

const header = ['ID', 'CLASS', 'WHY']
const rows = [['1234567890_1234567890', 'org.example.Class', 'the store has the fewest leaders']]
const fitted = (columns: number): string => table(header, rows, { screen: { columns }, optional: ['CLASS'] })

test('a table is complete in a pipe and on a wide terminal', () => {
  expect(table(header, rows, { screen: null, optional: ['CLASS'] })).toBe(table(header, rows))
  expect(fitted(74)).toBe(table(header, rows))
  expect(fitted(Infinity)).toBe(table(header, rows))
})

test('a narrow terminal hides optional columns, then wraps text, and never breaks an ID', () => {
  expect(fitted(73)).toMatch(/^ID +WHY\n\S+ +the store has the fewest leaders\n\(-o wide adds CLASS\)\n$/)
  expect(fitted(40).split('\n').slice(1, 3)).toEqual([
    '1234567890_1234567890  the store has the',
    '                       fewest leaders',
  ])
  expect(fitted(1)).toContain('1234567890_1234567890')
})

test.each(['v'.repeat(2 ** 20), '語'.repeat(100_000), '👩‍👩‍👧'.repeat(20)])('a long value is truncated (%#)', (value) => {
  const page = pagedTable(['KEY', 'VALUE'], { screen: { columns: 30 }, truncated: ['VALUE'] })
  const [, line = ''] = page([['key', value]]).split('\n')
  expect(line.endsWith('…') && value.startsWith(line.slice('key  '.length, -1))).toBe(true)
  expect([29, 30]).toContain(stringWidth(line))
})

test('on a terminal, status has one line for each cause, about the selected service', () => {
  const problem = (service: string, index: number) => ({
    code: 'UnderReplicated',
    range: `1_${index}`,
    service,
    message: `${service}: short`,
  })
  const health = { problems: ['dist.worker', 'kv.store', 'kv.store'].map(problem) } as unknown as ClusterHealth
  expect(briefHealth(health, 'kv.store').problems.map(({ message }) => message)).toEqual([
    'kv.store: short (and more ranges of dist.worker, kv.store; see -o wide)',
  ])
})

test('problems and hints wrap at spaces, but not inside quotes', () => {
  const problems = [
    { severity: 'info', message: 'the  key "a  b c d" is lost', hint: 'now run `df -h /var/lib`, then wait' },
  ]
  expect(
    showHealth({ summary: 'degraded', problems, nodes: [] } as unknown as ClusterHealth, { columns: 24 }).split('\n'),
  ).toEqual([
    'degraded',
    '  info: the  key',
    '        "a  b c d" is',
    '        lost',
    '    hint: now run',
    '          `df -h /var/lib`,',
    '          then wait',
    '',
  ])
})

test('rows whose words do not fit side by side become blocks, and stay intact', () => {
  const [key, address] = ['k'.repeat(30), 'a'.repeat(30)]
  const block = `KEY      ${key}\nADDRESS  ${address}\n`
  const row = [key, address]
  expect(table(['KEY', 'ADDRESS'], [row, row], { screen: { columns: 40 } })).toBe(`${block}\n${block}`)
})

test('the health report shows each copy, with its size and time left if they are known', () => {
  const copy = { service: 'kv.store', range: '1_7', node: 'n4', copiedBytes: 2 ** 28, bytesPerSecond: 2 ** 24 }
  const copies = [
    { ...copy, totalBytes: 2 ** 30, leftMs: 48_000 },
    { ...copy, totalBytes: null, leftMs: null },
  ]
  const text = showHealth({ summary: 'healthy', problems: [], nodes: [], copies } as unknown as ClusterHealth, null)
  expect(text).toMatch(/range r7 to n4: 256 MiB of 1.0 GiB at 16 MiB\/s, about 48 s left\n.*: 256 MiB at 16 MiB\/s\n$/)
})

test.each([70, 80, 90])('a suggested command stays on one line of a table of %i columns', (columns) => {
  const command = '`base-kv balancer unpin --range r1 --kind split`'
  const row = ['r1', 'range-merge', `the split of this range is pinned; ${command} removes the pin`]
  expect(table(header, [row], { screen: { columns } })).toContain(command)
})
