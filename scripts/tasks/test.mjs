// Runs one tier of tests (docs/internals/testing.md): `test.mjs TIER [PATTERN…]`. Every test runs once. The last line is
// `N passed, N failed`, in which the compiler and each lint step count as one test.
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { availableParallelism, tmpdir } from 'node:os'
import { dirname, join, relative } from 'node:path'
import { root } from '../launch/root.mjs'
import { runLint } from './lint-steps.mjs'
import { runStep } from './run-step.mjs'
import {
  durationTable,
  failureList,
  overBudget,
  phaseTable,
  skipList,
  skipReasons,
  slowestFiles,
  statusLine,
} from './test-summary.ts'
import { EXEMPT_FILE, FILE_CPU_MS_MAX, tiers, tiersWithPatterns } from './test-tiers.ts'

// The limit ends a run that hangs; it is far above the time that a slow machine needs.
const TOTAL_MS = 240 * 60_000
const begun = Date.now()
const leftMs = () => Math.max(1_000, TOTAL_MS - (Date.now() - begun))
const [tier, ...patterns] = process.argv.slice(2)
const count = { passed: 0, failed: 0, skipped: 0 }
const work = mkdtempSync(join(tmpdir(), 'base-kv-test-'))
const withLint = ['default', 'release'].includes(tier) && patterns.length === 0
const buildPhase = { name: 'build', about: 'type-check and compile every package' }
const planned = (patterns.length > 0 ? tiersWithPatterns : tiers)[tier]
// A run of selected files must not replace the record of the whole tier.
const durationsFile = `.cache/test-durations/${patterns.length > 0 ? 'selected' : tier}.tsv`
const phases = []
const skippedTests = []
const failures = []
const reasons = []
const files = []

await main()

async function main() {
  try {
    await phase(buildPhase, build)
    // Even when something does not compile: the tests tell more than the compiler alone.
    const [first, ...rest] = planned
    await phase(first, () => jest(first), withLint ? lint : undefined)
    for (const next of rest) await phase(next, () => jest(next))
  } finally {
    rmSync(work, { recursive: true, force: true })
  }
  if (skippedTests.length > 0) console.log(`${skipList(skippedTests, reasons)}\n`)
  if (files.length > 1) console.log(`${slowestFiles(files)}\nThe times of all files are in ${durationsFile}.\n`)
  const budgeted = files.filter(({ file }) => file !== EXEMPT_FILE)
  const excess = tier === 'default' && withLint ? overBudget(budgeted, FILE_CPU_MS_MAX) : ''
  if (excess) console.log(`${excess}\n`)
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

async function phase(one, run, beside) {
  console.log(`Phase ${planned.indexOf(one) + 2} of ${planned.length + 1}, ${one.name}: ${one.about}`)
  await Promise.all([timed(one.name, run), beside?.()])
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

async function jest(one) {
  const { name, projects } = one
  const report = join(work, `${name}.json`)
  const cpuTimes = join(work, `${name}.cpu`)
  const args = ['--experimental-vm-modules', '--no-warnings', 'node_modules/jest/bin/jest.js']
  // A large young generation saves garbage collections.
  args.unshift('--min-semi-space-size=64', '--max-semi-space-size=64')
  // V8 otherwise starts a full collection for about every 64 MiB of new buffers, which simulated nodes allocate quickly.
  args.unshift('--external-memory-accounted-in-global-limit', '--initial-old-space-size=512')
  // V8's cache of compiled scripts would keep the modules of finished test files alive, until jest replaces the worker.
  args.unshift('--no-compilation-cache')
  args.push('--selectProjects', ...projects, '--json', `--outputFile=${report}`, '--passWithNoTests')
  args.push(...patterns.map((pattern) => `--testPathPatterns=${pattern}`))
  if (patterns.length === 0) args.push('--filter=./scripts/jest-filter.ts')
  if (name === 'serial') args.push('--runInBand')
  // Many of these files wait for timers or the disk, and would leave a core idle. The longer tiers mostly compute.
  else if (['default', 'ci'].includes(tier)) args.push(`--maxWorkers=${availableParallelism() + 1}`)
  let stderr = ''
  const onStderr = (text) => {
    stderr += text
    process.stderr.write(text)
  }
  const env = { TEST_TIER: tier, TEST_CPU_TIMES: cpuTimes, TEST_PHASE: name }
  const ok = (await runStep(args, { timeoutMs: leftMs(), onStderr, env })) === 0 && existsSync(report)
  reasons.push(...skipReasons(stderr))
  const failedBefore = count.failed
  const cpuLines = existsSync(cpuTimes) ? readFileSync(cpuTimes, 'utf8').trim().split('\n') : []
  const cpuMs = new Map(cpuLines.map((line) => JSON.parse(line)))
  if (existsSync(report))
    for (const file of JSON.parse(readFileSync(report, 'utf8')).testResults) add(file, cpuMs.get(file.name) ?? 0)
  saveDurations()
  if (!ok && count.failed === failedBefore) count.failed += 1
  return count.failed === failedBefore
}

/** After each phase, so that a run which is stopped keeps those of its finished phases. */
function saveDurations() {
  const path = join(root, durationsFile)
  mkdirSync(dirname(path), { recursive: true })
  writeFileSync(path, durationTable(files))
}

/** A file that could not be run at all has no tests, and counts as one that failed. */
function add({ name, status, message, assertionResults, startTime, endTime }, cpuMs) {
  const counted = { passed: 0, failed: 0, other: 0 }
  for (const test of assertionResults) counted[test.status in counted ? test.status : 'other'] += 1
  files.push({ file: relative(root, name), durationMs: endTime - startTime, cpuMs })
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
