// `npm run build`: compiles every package, or the projects that are named, and makes one file of the program `base-kv`.
import { join } from 'node:path'
import { root } from '../launch/root.mjs'
import { assemble } from '../package/assemble.mjs'
import { writeDashboard } from '../package/dashboard.mjs'
import { removeStaleOutput } from '../package/stale-output.mjs'
import { workspaces } from '../package/workspaces.mjs'
import { writeBundle } from './bundle.mjs'
import { runStep } from './run-step.mjs'

const named = process.argv.slice(2)
// `dist` names the root package's dist/, which needs every project.
const isComplete = named.length === 0 || named.includes('dist')
const projects = !isComplete ? named : Object.keys(workspaces).map((folder) => `packages/${folder}`)
const [compiled, bundled, native] = await Promise.all([
  runStep(['node_modules/typescript/bin/tsc', '-b', ...projects]),
  Promise.all([writeBundle(), writeDashboard()]).then(
    () => 0,
    (error) => {
      // esbuild has printed its own errors.
      if (!error.errors) console.error(error)
      return 1
    },
  ),
  // A partial build serves one command, which compiles LevelDB itself if it starts a node.
  named.length === 0 ? runStep(['--no-warnings', '--conditions=source', 'scripts/tasks/leveldb.ts']) : 0,
])
if (compiled === 0 && isComplete) {
  for (const project of projects) removeStaleOutput(join(root, project))
  await assemble()
}
process.exit(compiled || bundled || native)
