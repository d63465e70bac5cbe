import { expect, test } from '@jest/globals'
import { toKvError } from '@base-kv/base'
import { engineError } from '../src/level/level-error.ts'
import { Poison } from '../src/poison.ts'

function hintsFor(message: string) {
  const poison = new Poison(() => {})
  poison.trip('data', new Error(message))
  return [poison.error?.hint, engineError('opening', new Error('not open', { cause: new Error(message) })).hint]
}

test.each([
  ['IO error: /data/000005.ldb: Too many open files', 'ulimit -n'],
  ["EMFILE: too many open files, open '/data/journal'", 'ulimit -n'],
  ['IO error: /data/000005.ldb: Too many open files in system', 'fs.file-max'],
  ['IO error: /data/000003.log: No space left on device', 'free disk space'],
  ['IO error: /data/000003.log: Disk quota exceeded', 'quota'],
  ['EFBIG: file too large, write', 'ulimit -f'],
  ['IO error: /data/000005.ldb: Cannot allocate memory', 'memory limit'],
  ['IO error: /data/LOCK: Permission denied', 'permissions'],
  ["EROFS: read-only file system, open '/data/journal'", 'writable'],
])('"%s" does not blame the disk', (message, remedy) => {
  for (const hint of [...hintsFor(message), toKvError(new Error(message)).hint]) {
    expect(hint).toContain(remedy)
    expect(hint).not.toMatch(/(check|repair) the disk/)
  }
})

test('an I/O error blames the disk', () => {
  for (const hint of hintsFor('IO error: /data/000003.log: Input/output error'))
    expect(hint).toMatch(/(check|repair) the disk/)
})
