// What must hold for every file: rules (types included), format, architecture table, generated code.
import { runLint } from './lint-steps.mjs'

const results = await runLint(process.argv.slice(2))
process.exit(results.every(Boolean) ? 0 : 1)
