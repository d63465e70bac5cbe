/** The remaining fixtures of formats.test.ts. */
import { test } from '@jest/globals'
import { checkBackup, checkDataDirectory, checkFormat1, checkPartialBackup } from '../harness/format-checks.ts'

test('a format 1 data directory, killed with unflushed entries, opens intact and survives the upgrade', checkFormat1)

test.each([
  { fixture: 'format-2', format: 2, level: 2 },
  { fixture: 'format-3', format: 3, level: 2 },
  { fixture: 'format-4', format: 4, level: 3 },
  { fixture: 'format-4-journal', format: 4, level: 3 },
  { fixture: '0.2.0/format-4', format: 4, level: 3 },
  { fixture: '0.2.0/format-4-journal', format: 4, level: 3 },
  { fixture: '0.3.0/format-4', format: 4, level: 3 },
  { fixture: 'format-5', format: 5, level: 4 },
])(
  'the data directory $fixture, killed with unflushed entries and intents, opens intact and survives the upgrade',
  checkDataDirectory,
)

test.each([
  { fixture: 'backup', level: 2 },
  { fixture: 'backup-level-3', level: 3 },
  { fixture: '0.2.0/backup', level: 3 },
  { fixture: 'backup-level-4', level: 4 },
])('$fixture, a level $level backup with intents, verifies, restores at its level and can be upgraded', checkBackup)

test.each([
  { fixture: 'partial-backup', level: 2 },
  { fixture: '0.2.0/partial-backup', level: 3 },
  { fixture: '0.3.0/partial-backup', level: 3 },
])('$fixture says what it lacks, and restores with those keys and services empty', checkPartialBackup)
