import { expect, test } from '@jest/globals'
import { unexplainedMembers } from '../../scripts/tasks/optional-members.ts'

test('the linter finds the optional internal members that do not say when they are absent', () => {
  const source = `interface Host {
  /** @internal */
  report?(): void
  /**
   * The rate.
   * @internal
   */
  readonly 'calls.load'?: number
  /** @internal Absent if it has no socket. */
  readonly progress?: number
  /** @internal */
  required(): void
  /** A released member. */
  released?<T>(): T
}`
  expect(unexplainedMembers(source)).toEqual([
    { line: 3, name: 'report' },
    { line: 8, name: "'calls.load'" },
  ])
})
