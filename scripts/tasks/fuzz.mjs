// `npm run fuzz`: every decoder takes mutated inputs; packages/testing/test-kit/src/fuzz.ts tells what counts as a flaw.
import { parseArgs } from 'node:util'
import { runStep } from './run-step.mjs'

const HOURS_MAX = 6
const help = `Usage: npm run fuzz -- [options] [pattern…]

Feeds mutated inputs to every decoder of external data and checks for crashes, hangs and unbounded allocation.

  --inputs N   inputs per decoder (default 1000000)
  --seed N     random seed (default 1)
  -h, --help   show this help

Examples
  npm run fuzz -- --inputs 100000
  npm run fuzz -- packages/base-kv/range      only the decoders of that package

Exit codes: 0 success, 1 failure (the input is printed in base64), 2 usage error.`

const { values, positionals } = options()
if (values.help) {
  console.log(help)
  process.exit(0)
}
for (const name of ['inputs', 'seed']) {
  if (!/^\d{1,9}$/.test(values[name])) misused(`--${name} is "${values[name]}"; allowed: 0 to 999999999`)
}
process.env.BASE_KV_FUZZ_INPUTS = values.inputs
process.env.BASE_KV_FUZZ_SEED = values.seed
const code = await runStep(
  [
    '--experimental-vm-modules',
    '--no-warnings',
    'node_modules/jest/bin/jest.js',
    `--testTimeout=${HOURS_MAX * 3_600_000}`,
    ...(positionals.length > 0 ? positionals : ['packages']).map((one) => `--testPathPatterns=${one}.*/fuzz.test`),
  ],
  { timeoutMs: HOURS_MAX * 3_600_000 },
)
process.exit(code === 0 ? 0 : 1)

function options() {
  try {
    return parseArgs({
      allowPositionals: true,
      options: {
        inputs: { type: 'string', default: '1000000' },
        seed: { type: 'string', default: '1' },
        help: { type: 'boolean', short: 'h' },
      },
    })
  } catch (thrown) {
    return misused(thrown.message.split('\n')[0])
  }
}

function misused(what) {
  console.error(`error BadRequest: ${what}; see npm run fuzz -- --help`)
  process.exit(2)
}
