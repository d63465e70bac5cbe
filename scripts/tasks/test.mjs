// Runs one tier of tests (docs/internals/testing.md): `test.mjs TIER [PATTERN…]`. Every test runs once. The last line is
// `N passed, N failed`, in which the compiler and each lint step count as one test.
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, relative } from 'node:path'
import { root } from '../launch/root.mjs'
import { runLint } from './lint-steps.mjs'
import { runStep } from './run-step.mjs'
import { failureList, phaseTable, skipList, skipReasons, slowestFiles, statusLine } from './test-summary.ts'

// The limit ends a run that hangs; it is far above the time that a slow machine needs.
const TOTAL_MS = 60 * 60_000
// Each phase names projects of jest.config.mjs, whose files share one queue.
const TIERS = { unit: ['unit'], default: ['unit+e2e', 'e2e-serial'], long: ['long', 'long-serial'] }
const DESCRIPTIONS = {
  build: 'type-check and compile every package',
  unit: 'test single packages and simulated clusters, one file per core',
  'unit+e2e': 'test single packages, simulated clusters and real nodes on this machine, one file per core',
  'e2e-serial': 'inject faults into real nodes under load, one file at a time',
  long: 'run long simulations, model checks, known bugs (mutants) and installations, one file per core',
  'long-serial': 'test real nodes with chaos, upgrades, resource limits and the guides, one file at a time',
}
const begun = Date.now()
const leftMs = () => Math.max(1_000, TOTAL_MS - (Date.now() - begun))
const [tier, ...patterns] = process.argv.slice(2)
const count = { passed: 0, failed: 0, skipped: 0 }
const work = mkdtempSync(join(tmpdir(), 'base-kv-test-'))
const withLint = tier === 'default' && patterns.length === 0
const phaseNames = ['build', ...TIERS[tier]]
const phases = []
const skippedTests = []
const failures = []
const reasons = []
const files = []

await main()

async function main() {
  try {
    await phase('build', build)
    // Even when something does not compile: the tests tell more than the compiler alone.
    const [first, ...rest] = TIERS[tier]
    await phase(first, () => jest(first), withLint ? lint : undefined)
    for (const name of rest) await phase(name, () => jest(name))
  } finally {
    rmSync(work, { recursive: true, force: true })
  }
  if (skippedTests.length > 0) console.log(`${skipList(skippedTests, reasons)}\n`)
  if (files.length > 1) console.log(`${slowestFiles(files)}\n`)
  if (failures.length > 0) console.log(`${failureList(failures)}\n`)
  console.log(`${phaseTable(phases, Date.now() - begun)}\n`)
  if (files.length === 0) {
    count.failed += 1
    console.log(`FAILED no test file of this tier matches: ${patterns.join(' ')}`)
  }
  const skipped = count.skipped > 0 ? `, ${count.skipped} skipped` : ''
  console.log(`${count.passed} passed, ${count.failed} failed${skipped}`)
  process.exit(count.failed === 0 ? 0 : 1)
}

async function phase(name, run, beside) {
  console.log(`Phase ${phaseNames.indexOf(name) + 1} of ${phaseNames.length}, ${name}: ${DESCRIPTIONS[name]}`)
  await Promise.all([timed(name, run), beside?.()])
}

/** `run` returns whether it succeeded. */
async function timed(name, run) {
  const startMs = performance.now()
  const ok = await run()
  phases.push({ name, ok, durationMs: performance.now() - startMs })
  console.log(`${statusLine(phases.at(-1))}\n`)
}

function addStep(ok) {
  count[ok ? 'passed' : 'failed'] += 1
  return ok
}

async function build() {
  return addStep((await runStep(['scripts/tasks/build.mjs'], { timeoutMs: leftMs() })) === 0)
}

/** One step at a time, because the tests beside it have a worker on every core. */
function lint() {
  console.log('Meanwhile, lint: check formatting, lint rules, unused code, package dependencies and generated files')
  return timed('lint', async () => (await runLint([], 1)).map(addStep).every(Boolean))
}

async function jest(name) {
  const report = join(work, `${name}.json`)
  const args = ['--experimental-vm-modules', '--no-warnings', 'node_modules/jest/bin/jest.js']
  // A large young generation saves garbage collections.
  args.unshift('--min-semi-space-size=64', '--max-semi-space-size=64')
  // V8 otherwise starts a full collection for about every 64 MiB of new buffers, which simulated nodes allocate quickly.
  args.unshift('--external-memory-accounted-in-global-limit', '--initial-old-space-size=512')
  args.push('--selectProjects', ...name.split('+'), '--json', `--outputFile=${report}`, '--passWithNoTests')
  args.push(...patterns.map((pattern) => `--testPathPatterns=${pattern}`))
  if (name.endsWith('-serial')) args.push('--runInBand')
  let stderr = ''
  const onStderr = (text) => {
    stderr += text
    process.stderr.write(text)
  }
  const ok = (await runStep(args, { timeoutMs: leftMs(), onStderr })) === 0 && existsSync(report)
  reasons.push(...skipReasons(stderr))
  const failedBefore = count.failed
  if (existsSync(report)) for (const file of JSON.parse(readFileSync(report, 'utf8')).testResults) add(file)
  if (!ok && count.failed === failedBefore) count.failed += 1
  return count.failed === failedBefore
}

/** A file that could not be run at all has no tests, and counts as one that failed. */
function add({ name, status, message, assertionResults, startTime, endTime }) {
  const counted = { passed: 0, failed: 0, other: 0 }
  for (const test of assertionResults) counted[test.status in counted ? test.status : 'other'] += 1
  files.push({ file: relative(root, name), durationMs: endTime - startTime })
  count.passed += counted.passed
  count.failed += status === 'failed' ? Math.max(counted.failed, 1) : 0
  count.skipped += counted.other
  if (status === 'failed' && counted.failed === 0) failures.push({ file: relative(root, name), name: '', message })
  for (const test of assertionResults) {
    if (test.status === 'failed')
      failures.push({ file: relative(root, name), name: test.fullName, message: test.failureMessages.join('\n') })
    if (!['passed', 'failed'].includes(test.status))
      skippedTests.push({ file: relative(root, name), name: test.fullName })
  }
}
