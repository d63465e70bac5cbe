import { availableParallelism } from 'node:os'
import { runStep } from './run-step.mjs'
import { statusLine } from './test-summary.ts'

const bin = (path) => `node_modules/${path}`

/** Runs the steps and prints each step's output when it ends. Returns whether each step passed. */
export async function runLint(paths = [], concurrency = availableParallelism()) {
  const queue = lintSteps(paths)
  const results = []
  const work = async () => {
    for (let step = queue.shift(); step; step = queue.shift()) {
      const startMs = performance.now()
      let output = ''
      const collect = (text) => (output += text)
      const ok = (await runStep(step.args, { onStdout: collect, onStderr: collect })) === 0
      console.log(output + statusLine({ name: step.name, ok, durationMs: performance.now() - startMs }))
      results.push(ok)
    }
  }
  await Promise.all(Array.from({ length: concurrency }, work))
  return results
}

/** The steps of `npm run lint`, the slowest first; `paths` narrows prettier and oxlint. */
function lintSteps(paths = []) {
  const where = paths.length > 0 ? paths : ['.']
  return [
    {
      name: 'prettier (format)',
      args: [
        bin('prettier/bin/prettier.cjs'),
        '--check',
        '--cache',
        '--cache-strategy=content',
        '--log-level=warn',
        ...where,
      ],
    },
    {
      name: 'oxlint (rules, with types)',
      args: [bin('oxlint/bin/oxlint'), '--type-aware', '--deny-warnings', '--quiet', ...where],
    },
    { name: 'scripts/ (types)', args: [bin('typescript/bin/tsc'), '-p', 'scripts'] },
    { name: 'knip (no dead files, exports or dependencies)', args: [bin('knip/bin/knip.js'), '--no-config-hints'] },
    { name: 'architecture.json (who imports whom)', args: ['scripts/arch.mjs'] },
    { name: 'proto/ (generated code)', args: ['scripts/proto.mjs', '--check'] },
    {
      name: 'docs/ (generated pages)',
      args: ['--no-warnings', '--conditions=source', 'scripts/tasks/docs.ts', '--check'],
    },
  ]
}
