/** Opens a data directory and a backup that the previous release wrote. formats.long.test.ts opens the other fixtures. */
import { test } from '@jest/globals'
import { checkBackup, checkDataDirectory } from '../harness/format-checks.ts'
import { PREVIOUS_RELEASE } from '../harness/released.ts'

const { version, level, format } = PREVIOUS_RELEASE

test('a data directory, killed with unflushed entries and intents, opens intact', () =>
  checkDataDirectory({ fixture: `${version}/format-${format}-journal`, level }))

test('a backup with intents verifies and restores', () => checkBackup({ fixture: `${version}/backup`, level }))
