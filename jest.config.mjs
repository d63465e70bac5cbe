// ESM only. Sources run through Node's own type stripping; packages are mapped to their sources, so tests need no build.
import { entriesOf, workspaces } from './scripts/package/workspaces.mjs'

const sources = Object.keys(workspaces).flatMap((folder) =>
  [['', 'index'], ...Object.entries(entriesOf(folder))].map(([entry, file]) => [
    `^@base-kv/${folder.split('/')[1]}${entry && `/${entry}`}$`,
    `<rootDir>/packages/${folder}/src/${file}.ts`,
  ]),
)

// A file's name decides its project; docs/testing.md describes the tiers.
const project = (displayName, testMatch, testPathIgnorePatterns = []) => ({
  displayName,
  testMatch: testMatch.map((glob) => `<rootDir>/${glob}`),
  testPathIgnorePatterns,
  setupFiles: ['<rootDir>/packages/testing/sim/src/builtin-hooks.ts'],
  testEnvironment: '<rootDir>/scripts/jest-environment.ts',
  setupFilesAfterEnv: ['<rootDir>/test/harness/release-ports.ts'],
  extensionsToTreatAsEsm: ['.ts'],
  moduleNameMapper: Object.fromEntries(sources),
  transform: { '\\.ts$': '<rootDir>/scripts/jest-strip-types.mjs' },
  modulePathIgnorePatterns: ['<rootDir>/packages/.*/dist/', '<rootDir>/dist/', '<rootDir>/.cache/'],
})
const [long, serial] = ['\\.long\\.test', '\\.serial\\.test']

export default {
  projects: [
    project('unit', ['packages/*/*/test/**/*.test.ts', 'test/**/*.test.ts'], ['/test/e2e/', long]),
    project('e2e', ['test/e2e/**/*.test.ts'], [long, serial]),
    project('e2e-serial', ['test/e2e/**/*.serial.test.ts']),
    project('long', ['packages/*/*/test/**/*.long.test.ts']),
    project('long-serial', ['test/**/*.long.test.ts']),
  ],
  testSequencer: '<rootDir>/scripts/jest-sequencer.ts',
  testTimeout: 120_000,
  maxWorkers: 2,
  workerIdleMemoryLimit: '1GB',
  // On a busy machine a worker that leaves nothing open needs longer than half a second to end.
  workerGracefulExitTimeout: 10_000,
}
