// ESM only. Sources run through Node's own type stripping; packages resolve to their sources, so tests need no build.
import { availableParallelism } from 'node:os'
import { basename } from 'node:path'
import vm from 'node:vm'
import { become } from './scripts/launch/become.mjs'

// Jest needs a Node.js flag for ES modules, which `npx jest` and editors do not pass. Other tools also load this file.
if (!vm.SourceTextModule && ['jest', 'jest.js'].includes(basename(process.argv[1] ?? ''))) {
  const flags = ['--experimental-vm-modules', '--no-warnings', ...process.execArgv]
  become([...flags, ...process.argv.slice(1)], { diesWith: null })
}

// A file's name decides its project, and scripts/tasks/test-tiers.ts its tier.
const project = (displayName, testMatch, testPathIgnorePatterns = []) => ({
  displayName,
  testMatch: testMatch.map((glob) => `<rootDir>/${glob}`),
  testPathIgnorePatterns,
  setupFiles: ['<rootDir>/packages/testing/sim/src/builtin-hooks.ts'],
  testEnvironment: '<rootDir>/scripts/jest-environment.ts',
  setupFilesAfterEnv: ['<rootDir>/test/harness/release-ports.ts'],
  extensionsToTreatAsEsm: ['.ts'],
  // A mapping by name would also give the packages of an earlier release today's dependencies.
  testEnvironmentOptions: { customExportConditions: ['node', 'node-addons', 'source'] },
  transform: { '\\.ts$': '<rootDir>/scripts/jest-strip-types.mjs' },
  modulePathIgnorePatterns: ['<rootDir>/packages/.*/dist/', '<rootDir>/dist/', '<rootDir>/.cache/'],
})
const [long, serial] = ['\\.long\\.test', '\\.serial\\.test']
// These long end-to-end files neither need both cores nor rebuild the clone, so they can run beside other files.
const concurrent = [
  'applications',
  'dashboard',
  'formats',
  'grpc-clients',
  'helm-chart',
  'http-nginx',
  'install-methods',
  'kill-points',
  'machines',
  'lost-service',
  'mixed-brokers',
  'mqtt-clients',
  'mqtt-persistence',
  'python-example',
  'mqtt-released-broker',
  'mqtt-walk-through',
  'package',
  'patched-leveldb',
  'rolling-upgrade',
  'turn-tls-on',
  'wiped-nodes',
].map((name) => `test/e2e/${name}.long.test.ts`)

export default {
  projects: [
    project('unit', ['packages/*/*/test/**/*.test.ts', 'test/**/*.test.ts'], ['/test/e2e/', long]),
    project('e2e', ['test/e2e/**/*.test.ts'], [long, serial]),
    project('e2e-serial', ['test/e2e/**/*.serial.test.ts']),
    project('long', ['packages/*/*/test/**/*.long.test.ts', ...concurrent]),
    project('long-serial', ['test/**/*.long.test.ts'], concurrent),
  ],
  testSequencer: '<rootDir>/scripts/jest-sequencer.ts',
  testTimeout: 120_000,
  maxWorkers: availableParallelism(),
  workerIdleMemoryLimit: '1GB',
  // On a busy machine a worker that leaves nothing open needs longer than half a second to end.
  workerGracefulExitTimeout: 10_000,
}
