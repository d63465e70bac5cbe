import { globSync, readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { expect, test } from '@jest/globals'
import { gossipMutants } from '../src/gossip/gossip-mutants.ts'
import { mutants } from '../src/mutants.ts'
import { applyEdit } from '../src/mutants/apply-edit.ts'
import { dataScenarios } from '../src/nodes/data/scenario-runner.ts'

const packages = fileURLToPath(new URL('../../../', import.meta.url))

test.each([...mutants, ...gossipMutants].map(({ id, edits }) => ({ id, edits })))(
  '$id still applies',
  ({ id, edits }) => {
    const sources = new Map<string, string>()
    for (const edit of edits) {
      const [path = edit.file] = globSync(`${packages}*/${edit.package ?? 'raft'}/src/${edit.file}`)
      const source = sources.get(path) ?? readFileSync(path, 'utf8')
      sources.set(path, applyEdit(id, edit, source))
      expect(sources.get(path)).not.toBe(source)
    }
  },
)

test('an edit survives reformatting, and is refused when it is ambiguous or no longer matches', () => {
  const edit = { file: 'a.ts', find: 'if (a && b)', replace: 'if (a)' }
  expect(applyEdit('m', edit, 'if (a &&\n    b) go()')).toBe('if (a) go()')
  expect(() => applyEdit('m', edit, 'if (a && b) if (a && b) go()')).toThrow('2 times')
  expect(() => applyEdit('m', edit, 'go()')).toThrow('0 times')
})

test('IDs are unique', () => {
  expect(new Set(mutants.map(({ id }) => id)).size).toBe(mutants.length)
})

test('exactly the mutants of scripted scenarios name a scenario, and it exists', () => {
  const names = new Set<string | undefined>(dataScenarios.map(([name]) => name))
  const wrong = mutants.filter(({ among, scenario }) =>
    among === 'data-scenarios' ? !names.has(scenario) : scenario !== undefined,
  )
  expect(wrong.map(({ id }) => id)).toEqual([])
})
