/** The remaining fixtures of formats.test.ts. */
import { basename } from 'node:path'
import { test } from '@jest/globals'
import {
  checkBackup,
  checkDataDirectory,
  checkFormat1,
  checkPartialBackup,
  checkStoppedCluster,
} from '../harness/format-checks.ts'
import { PREVIOUS_RELEASE, releasesSince } from '../harness/released.ts'

/** The releases that have a folder of archives. */
const releases = releasesSince('0.2.0')
/** formats.test.ts opens the journal archive and the backup of the previous release. */
const olderReleases = releases.filter((release) => release !== PREVIOUS_RELEASE)

/** CI opens only the last archive of each kind, which is that of the latest release. Other runs open all. */
function ofThisTier<T>(archives: T[], kindOf: (archive: T) => unknown): T[] {
  if (process.env.TEST_TIER !== 'ci') return archives
  return [...new Map(archives.map((archive) => [kindOf(archive), archive])).values()]
}

const directories = [
  { fixture: 'format-2', level: 2 },
  { fixture: 'format-3', level: 2 },
  { fixture: 'format-4', level: 3 },
  { fixture: 'format-4-journal', level: 3 },
  { fixture: 'format-5', level: 4 },
  { fixture: 'format-6', level: 5 },
  { fixture: 'format-7', level: 6 },
  ...releases.map(({ version, format, level }) => ({ fixture: `${version}/format-${format}`, level })),
  ...olderReleases.map(({ version, format, level }) => ({
    fixture: `${version}/format-${format}-journal`,
    level,
  })),
]

const backups = [
  { fixture: 'backup', level: 2 },
  { fixture: 'backup-level-3', level: 3 },
  { fixture: 'backup-level-4', level: 4 },
  { fixture: 'backup-level-5', level: 5 },
  { fixture: 'backup-level-6', level: 6 },
  ...olderReleases.map(({ version, level }) => ({ fixture: `${version}/backup`, level })),
]

const partialBackups = [
  { fixture: 'partial-backup', level: 2 },
  ...releases.map(({ version, level }) => ({ fixture: `${version}/partial-backup`, level })),
]

test('a format 1 data directory, killed with unflushed entries, opens intact and is raised to level 5', checkFormat1)

test.each(['0.1.0/three-nodes', '0.6.0/three-nodes'])(
  '%s, with unequal logs, a merge and a repair in progress, raises itself with one node missing',
  checkStoppedCluster,
)

test.each(ofThisTier(directories, ({ fixture }) => basename(fixture)))(
  'the data directory $fixture, killed with unflushed entries and intents, opens intact at level 5 or higher',
  checkDataDirectory,
)

test.each(ofThisTier(backups, ({ level }) => level))(
  '$fixture, a level $level backup with intents, verifies and restores at level 5 or higher',
  checkBackup,
)

test.each(ofThisTier(partialBackups, ({ level }) => level))(
  '$fixture says what it lacks, and restores with those keys and services empty',
  checkPartialBackup,
)
