/** Opens a data directory and a backup that the latest release wrote. formats.long.test.ts opens the other fixtures. */
import { test } from '@jest/globals'
import { checkBackup, checkDataDirectory } from '../harness/format-checks.ts'

test('a data directory, killed with unflushed entries and intents, opens intact and survives the upgrade', () =>
  checkDataDirectory({ fixture: '0.3.0/format-4-journal', format: 4, level: 3 }))

test('a backup with intents verifies, restores at its level and can be upgraded', () =>
  checkBackup({ fixture: '0.3.0/backup', level: 3 }))
