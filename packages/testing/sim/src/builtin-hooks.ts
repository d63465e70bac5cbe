/**
 * Makes functions of Node's built-in modules replaceable. A named import keeps the function that the module had when it was
 * loaded, and jest never updates it. So each function is wrapped once, before product code loads, and the wrapper looks up
 * its replacement on every call. Jest runs this file before each test file.
 */
const HOOKED = {
  'node:crypto': ['randomInt', 'randomUUID'],
  'node:os': ['availableParallelism'],
  'node:timers/promises': ['setTimeout', 'setImmediate'],
} as const

type Builtin = (...args: never[]) => unknown
type Replacements = Partial<Record<(typeof HOOKED)[keyof typeof HOOKED][number], Builtin>>

// The test files of one jest worker load this module separately but share the built-in ones.
const KEY = Symbol.for('base-kv.sim.builtins')
const shared: object & { [KEY]?: Replacements } = process.getBuiltinModule('node:crypto')

/** Set a property to replace the function of that name, and delete it to restore the original. */
export const builtinReplacements: Replacements = (shared[KEY] ??= wrapBuiltins())

function wrapBuiltins(): Replacements {
  const replacements: Replacements = {}
  for (const [id, names] of Object.entries(HOOKED)) {
    const module = process.getBuiltinModule(id) as Record<string, Builtin>
    for (const name of names) {
      const original = module[name] as Builtin
      module[name] = (...args) => (replacements[name] ?? original)(...args)
    }
  }
  return replacements
}
