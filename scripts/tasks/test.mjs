// Runs one tier of tests (docs/testing.md): `test.mjs TIER [PATTERN…]`. Every test runs once. The last line is
// `N passed, N failed`, in which the compiler and each lint step count as one test.
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { lintSteps } from './lint-steps.mjs'
import { runStep } from './run-step.mjs'

// The limit ends a run that hangs; it is far above the time that a slow machine needs.
const TOTAL_MS = 60 * 60_000
// The projects of jest.config.mjs.
const TIERS = { unit: ['unit'], default: ['unit', 'e2e', 'e2e-serial'], long: ['long', 'long-serial'] }
const begun = Date.now()
const leftMs = () => Math.max(1_000, TOTAL_MS - (Date.now() - begun))
const [tier, ...patterns] = process.argv.slice(2)
const count = { passed: 0, failed: 0, skipped: 0 }
const work = mkdtempSync(join(tmpdir(), 'base-kv-test-'))
let fileCount = 0

await main()

async function main() {
  try {
    await step('compile', ['scripts/tasks/build.mjs'])
    if (tier === 'default' && patterns.length === 0) for (const { name, args } of lintSteps()) await step(name, args)
    // Even when something does not compile: the tests tell more than the compiler alone.
    for (const project of TIERS[tier]) await jest(project)
  } finally {
    rmSync(work, { recursive: true, force: true })
  }
  if (fileCount === 0) {
    count.failed += 1
    console.log(`FAILED no test file of this tier matches: ${patterns.join(' ')}`)
  }
  const skipped = count.skipped > 0 ? `, ${count.skipped} skipped` : ''
  console.log(`${count.passed} passed, ${count.failed} failed${skipped}`)
  process.exit(count.failed === 0 ? 0 : 1)
}

async function step(name, args) {
  const ok = (await runStep(args, { timeoutMs: leftMs() })) === 0
  count[ok ? 'passed' : 'failed'] += 1
  console.log(`${ok ? 'ok    ' : 'FAILED'} ${name} (${elapsed()})`)
}

async function jest(project) {
  const report = join(work, `${project}.json`)
  const args = ['--experimental-vm-modules', '--no-warnings', 'node_modules/jest/bin/jest.js']
  args.push(`--selectProjects=${project}`, '--json', `--outputFile=${report}`, '--passWithNoTests')
  args.push(...patterns.map((pattern) => `--testPathPatterns=${pattern}`))
  if (project.endsWith('-serial')) args.push('--runInBand')
  const failedBefore = count.failed
  const ok = (await runStep(args, { timeoutMs: leftMs() })) === 0 && existsSync(report)
  if (existsSync(report)) for (const file of JSON.parse(readFileSync(report, 'utf8')).testResults) add(file)
  if (!ok && count.failed === failedBefore) count.failed += 1
  console.log(`${ok ? 'ok    ' : 'FAILED'} ${project} tests (${elapsed()})`)
}

/** A file that could not be run at all has no tests, and counts as one that failed. */
function add({ status, assertionResults }) {
  const counted = { passed: 0, failed: 0, other: 0 }
  for (const test of assertionResults) counted[test.status in counted ? test.status : 'other'] += 1
  fileCount += 1
  count.passed += counted.passed
  count.failed += status === 'failed' ? Math.max(counted.failed, 1) : 0
  count.skipped += counted.other
}

function elapsed() {
  return `${((Date.now() - begun) / 1000).toFixed(0)} s after the start`
}
