/** `npm run bench`. */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname } from 'node:path'
import { codeWord, toKvError } from '@base-kv/base'
import { bulkReport } from './bulk/bulk-report.ts'
import { runBulkBench } from './bulk/bulk-suite.ts'
import { elasticReport } from './capped/elastic-report.ts'
import { runElasticBench } from './capped/elastic-suite.ts'
import { scaleReport } from './capped/scale-report.ts'
import { runScaleBench } from './capped/scale-suite.ts'
import { dataTable } from './data/comparisons.ts'
import { runDataBench } from './data/data-suite.ts'
import { runTransactionsBench } from './data/transactions-suite.ts'
import { defaultsTable, runDefaultsBench } from './defaults-suite.ts'
import { diskReport } from './disk/disk-report.ts'
import { runDiskBench } from './disk/disk-suite.ts'
import { distanceTable, runDistanceBench } from './distance/distance-suite.ts'
import { entryReport } from './entry/entry-report.ts'
import { runEntryBench } from './entry/entry-suite.ts'
import { failoverTable, runFailoverBench } from './failover-suite.ts'
import { fillTable, runFillBench } from './fill-suite.ts'
import { expiryReport, runExpiryBench } from './expiry-suite.ts'
import { fleetReport, hasServedFleet } from './fleet/fleet-report.ts'
import { runFleetBench } from './fleet/fleet-suite.ts'
import { growthTables, runGrowthBench } from './growth-suite.ts'
import { mqttReport, runMqttBench } from './mqtt/mqtt-suite.ts'
import { type BenchOptions, help, parseOptions, rangesParts } from './options.ts'
import { rangesReport } from './ranges-report.ts'
import { columns, report } from './report.ts'
import { backupReport, runBackupBench } from './run-backup-bench.ts'
import { balanceReport, runBalanceBench } from './run-balance-bench.ts'
import { type BenchDeps, runBench } from './run-bench.ts'
import { gossipReport, runGossipBench } from './run-gossip-bench.ts'
import { overloadReport, runOverloadBench } from './run-overload-bench.ts'
import { type RangesResults, runRangesBench } from './run-ranges-bench.ts'
import { runServicesBench, servicesReport } from './run-services-bench.ts'
import { shardingReport } from './sharding-report.ts'
import { runShardingBench } from './sharding-suite.ts'
import { soakReport } from './soak/soak-report.ts'
import { runSoak } from './soak/soak-suite.ts'
import { CLONE, versionOf } from './suite-run.ts'

const EXIT = { fine: 0, failed: 1, usage: 2, interrupted: 130 } as const
const PARENT_CHECK_MS = 1_000

async function main(): Promise<number> {
  const interrupted = new AbortController()
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(signal, () => interrupted.abort())
  const parent = process.ppid
  setInterval(() => process.ppid !== parent && interrupted.abort(), PARENT_CHECK_MS).unref()
  try {
    const options = parseOptions(process.argv.slice(2))
    if (options === 'help') {
      process.stdout.write(`${help}\n`)
      return EXIT.fine
    }
    const say = (line: string) => void process.stdout.write(`${line}\n`)
    const deps = { say, signal: interrupted.signal }
    const measured = await measure(options, deps)
    if (!measured) return EXIT.fine
    const [results, page, passed = true] = measured
    mkdirSync(dirname(options.output), { recursive: true })
    writeFileSync(options.output, `${JSON.stringify({ version: versionOf(CLONE), ...results }, null, 2)}\n`)
    process.stdout.write(`${page}\nwritten to ${options.output}\n`)
    return passed ? EXIT.fine : EXIT.failed
  } catch (thrown) {
    if (interrupted.signal.aborted) {
      process.stderr.write('interrupted: everything was stopped\n')
      return EXIT.interrupted
    }
    const error = toKvError(thrown)
    process.stderr.write(`error ${codeWord(error.code)}: ${error.message}; ${error.hint}\n`)
    return error.code === 'BadRequest' ? EXIT.usage : EXIT.failed
  }
}

/** @returns null if the suite was skipped */
async function measure(
  options: BenchOptions,
  deps: BenchDeps,
): Promise<readonly [results: object, page: string, passed?: boolean] | null> {
  switch (options.suites[0]) {
    case 'defaults':
      return pair(await runDefaultsBench(options, deps), (results) => columns(defaultsTable(results)).join('\n'))
    case 'ranges':
      return pair(keepOthers(await runRangesBench(options, deps), options), rangesReport)
    case 'growth':
      if (options.fillGigabytes)
        return pair(await runFillBench(options, deps), (results) => columns(fillTable(results)).join('\n'))
      return pair(await runGrowthBench(options, deps), (results) =>
        growthTables(results)
          .map((table) => columns(table).join('\n'))
          .join('\n\n'),
      )
    case 'bulk': {
      const results = await runBulkBench(options, deps)
      return [results, bulkReport(results), !results.fills.some(({ role, error }) => role === 'ours' && error)]
    }
    case 'disk': {
      const results = await runDiskBench(options, deps)
      // The exit of etcd or of a baseline is a result, and that of this checkout a failure.
      return (
        results && [results, diskReport(results), !results.systems.some(({ role, exit }) => role === 'ours' && exit)]
      )
    }
    case 'failover':
      return pair(await runFailoverBench(options, deps), (results) => columns(failoverTable(results)).join('\n'))
    case 'distance': {
      const results = await runDistanceBench(options, deps)
      return results && [results, columns(distanceTable(results)).join('\n')]
    }
    case 'data':
      return pair(await runDataBench(options, deps), (results) => columns(dataTable(results)).join('\n'))
    case 'transactions':
      return pair(await runTransactionsBench(options, deps), (results) => columns(dataTable(results)).join('\n'))
    case 'sharding':
      return pair(await runShardingBench(options, deps), shardingReport)
    case 'entry':
      return pair(await runEntryBench(options, deps), entryReport)
    case 'scale': {
      const results = await runScaleBench(options, deps)
      return results && pair(results, scaleReport)
    }
    case 'elastic': {
      const results = await runElasticBench(options, deps)
      return results && pair(results, elasticReport)
    }
    case 'soak': {
      const results = await runSoak(options, deps)
      return results && [results, soakReport(results), results.verdict.passed]
    }
    case 'gossip':
      return pair(await runGossipBench(options, deps), gossipReport)
    case 'balance':
      return pair(await runBalanceBench(deps), balanceReport)
    case 'backup':
      return pair(await runBackupBench(options, deps), backupReport)
    case 'overload':
      return pair(await runOverloadBench(options, deps), overloadReport)
    case 'mqtt':
      return pair(await runMqttBench(options, deps), mqttReport)
    case 'expiry':
      return pair(await runExpiryBench(options, deps), expiryReport)
    case 'fleet': {
      const results = await runFleetBench(options, deps)
      return [results, fleetReport(results), hasServedFleet(results.phases)]
    }
    case 'services':
      return pair(await runServicesBench(options, deps), servicesReport)
    default:
      return pair(await runBench(options, deps), report)
  }
}

/** Parts that were not measured stay as they are in the file. */
function keepOthers(results: RangesResults, { output, parts }: BenchOptions): RangesResults {
  if (parts.length === rangesParts.length || !existsSync(output)) return results
  const before = JSON.parse(readFileSync(output, 'utf8')) as RangesResults
  return { ...before, ...Object.fromEntries(Object.entries(results).filter(([, value]) => value !== null)) }
}

function pair<T>(results: T, show: (results: T) => string): readonly [T, string] {
  return [results, show(results)]
}

process.exitCode = await main()
// A keep-alive connection to a node that is gone must not hold the process.
process.exit()
