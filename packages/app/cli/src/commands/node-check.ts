import { KvError } from '@base-kv/base'
import { checkNode, effectiveSettings, loadMachineConfig } from '@base-kv/daemon'
import { checkLevelDb } from '@base-kv/storage'
import { printWarning } from '../output/print-warning.ts'
import { memoryLimitBytes } from '../startup/memory-limit.ts'
import { parseFormat, print } from '../output/print.ts'
import { table } from '../output/table.ts'

interface CheckFlags {
  readonly config?: string
  readonly processes?: string
  readonly strict?: boolean
  readonly output?: string
}

/** The settings shown in the table. The other formats have all of them. */
const SUMMARY =
  /^(node\.(name|processes)|cluster\.(name|seeds)|bootstrap\.expect|stores|dataDir|\w+\.(bind|advertise)|tls\.cert)$/

/**
 * Validates the file and the environment without starting a node.
 * @throws KvError BadConfig
 */
export async function checkNodeCommand({ config: file, processes, strict, output }: CheckFlags): Promise<void> {
  const format = parseFormat(output)
  const warnings: string[] = []
  const onWarning = (message: string) => {
    warnings.push(message)
    printWarning(message)
  }
  const nodes = loadMachineConfig({
    ...(file === undefined ? {} : { file }),
    env: process.env,
    overrides: { 'node.processes': processes },
    memoryLimitBytes: memoryLimitBytes(),
    onWarning,
  })
  const [config] = nodes
  await checkNode(config, onWarning)
  if (strict && warnings.length > 0) {
    throw new KvError('BadConfig', 'the configuration has warnings', { hint: 'fix them, or omit --strict' })
  }
  const settings = effectiveSettings(config)
  const rows = Object.entries(settings).map(([key, value]): [string, string] => [
    key,
    typeof value === 'string' ? value : value === null ? '' : JSON.stringify(value),
  ])
  const nodeRows = nodes.map(({ node, rpc, admin, dataDir }) => [node.name, rpc.bind, admin.bind, dataDir])
  const nodeTable = nodes.length > 1 ? `\n${table(['NODE', 'RPC', 'ADMIN', 'DATA'], nodeRows)}` : ''
  const leveldb = checkLevelDb()
  await print(format, {
    json: { ok: true, warnings, leveldb, settings },
    table: () =>
      `${table(
        ['SETTING', 'VALUE'],
        rows.filter(([key]) => SUMMARY.test(key)),
      )}${nodeTable}\nLevelDB binary: ${leveldb}\nThe configuration is valid.\n`,
    raw: () => rows.map((row) => `${row.join('\t')}\n`).join(''),
  })
}
