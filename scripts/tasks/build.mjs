// `npm run build`: compiles every package, or the projects that are named, and makes one file of the program `base-kv`.
import { assemble } from '../package/assemble.mjs'
import { writeDashboard } from '../package/dashboard.mjs'
import { workspaces } from '../package/workspaces.mjs'
import { writeBundle } from './bundle.mjs'
import { runStep } from './run-step.mjs'

const named = process.argv.slice(2)
const projects = named.length > 0 ? named : Object.keys(workspaces).map((folder) => `packages/${folder}`)
const [compiled, bundled] = await Promise.all([
  runStep(['node_modules/typescript/bin/tsc', '-b', ...projects]),
  Promise.all([writeBundle(), writeDashboard()]).then(
    () => 0,
    (error) => {
      // esbuild has printed its own errors.
      if (!error.errors) console.error(error)
      return 1
    },
  ),
])
if (compiled === 0 && named.length === 0) assemble()
process.exit(compiled || bundled)
