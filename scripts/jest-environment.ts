/**
 * Jest's Node.js environment without two of its costs. Every test file still gets a new global object and new instances
 * of all modules. Jest has no option for either change, so this file replaces functions of `node:vm` that Jest calls.
 * If a Jest upgrade stops calling them, tests become slower but stay correct.
 */
import { appendFileSync, readFileSync } from 'node:fs'
import { cachedDataVersionTag } from 'node:v8'
import vm from 'node:vm'
import { TestEnvironment } from 'jest-environment-node'

type Importer = Extract<vm.ScriptOptions['importModuleDynamically'], (...args: never[]) => unknown>

const { compileFunction, createContext, SourceTextModule } = vm
/** Compiled code by file name. It belongs to no context, so all test files of a worker share it. */
const scripts = new Map<string, { source: string; script: vm.Script }>()
const modules = new Map<string, { source: string; tag: number; cachedData: Buffer }>()
/** The `import()` handlers of the current test file, by the name of the CommonJS file that calls them. */
const importers = new Map<string, Importer>()

/** Replaces `vm.compileFunction`, with which Jest compiles its own matchers and every CommonJS dependency per test file. */
function compileOnce(
  body: string,
  parameters: readonly string[] = [],
  options: vm.CompileFunctionOptions = {},
): unknown {
  const { filename, parsingContext, importModuleDynamically } = options
  // A hashbang is valid only at the start of the source, where the function header goes.
  if (!filename || !parsingContext || typeof importModuleDynamically !== 'function' || body.startsWith('#!')) {
    return compileFunction(body, parameters, options)
  }
  const source = `(function (${parameters.join(', ')}) {\n${body}\n})`
  let compiled = scripts.get(filename)
  if (compiled?.source !== source) {
    compiled = { source, script: compileScript(source, filename) }
    scripts.set(filename, compiled)
  }
  importers.set(filename, importModuleDynamically as unknown as Importer)
  return compiled.script.runInContext(parsingContext)
}

/** A separate function, so that the cached script's closure does not keep a test file's context alive. */
function compileScript(source: string, filename: string): vm.Script {
  const importModuleDynamically: Importer = (...args) => {
    const importer = importers.get(filename)
    if (!importer) throw new Error(`${filename} called import() after its test file ended`)
    return importer(...args)
  }
  return new vm.Script(source, { filename, lineOffset: -1, importModuleDynamically })
}

/** An ES module is bound to one context, so it is restored from V8's code cache instead of being shared. */
class CachedModule extends SourceTextModule {
  declare createCachedData: () => Buffer

  constructor(source: string, options: vm.SourceTextModuleOptions = {}) {
    const name = options.identifier ?? ''
    const cached = modules.get(name)
    // V8 rejects cached code after a test has changed a V8 flag; the tag covers the flags.
    const tag = cachedDataVersionTag()
    const cachedData = cached?.source === source && cached.tag === tag ? cached.cachedData : undefined
    super(source, { ...options, cachedData })
    if (!cachedData) modules.set(name, { source, tag, cachedData: this.createCachedData() })
  }
}

Object.assign(vm, { compileFunction: compileOnce, SourceTextModule: CachedModule })

/** The CPU time of this process and of its children that have ended. Linux counts the latter in hundredths of a second. */
function cpuMs(): number {
  const { user, system } = process.cpuUsage()
  const stat = process.platform === 'linux' ? readFileSync('/proc/self/stat', 'utf8') : ''
  const [childUser = 0, childSystem = 0] = stat.slice(stat.lastIndexOf(')')).split(' ').slice(14, 16).map(Number)
  return (user + system) / 1_000 + 10 * (childUser + childSystem)
}

export default class FastEnvironment extends TestEnvironment {
  readonly #file: string
  readonly #startCpuMs = cpuMs()

  /**
   * Jest's own context routes every access to a global, such as `Math` or `Buffer`, through a C++ interceptor and a proxy,
   * which V8 cannot optimize. `DONT_CONTEXTIFY` gives the context an ordinary global object.
   */
  constructor(...args: ConstructorParameters<typeof TestEnvironment>) {
    Object.assign(vm, { createContext: () => createContext(vm.constants.DONT_CONTEXTIFY) })
    try {
      super(...args)
    } finally {
      Object.assign(vm, { createContext })
    }
    this.#file = args[1].testPath
  }

  override async teardown(): Promise<void> {
    importers.clear()
    // Jest's report has no CPU times, so scripts/tasks/test.mjs collects them in this file.
    const { TEST_CPU_TIMES: path } = process.env
    if (path) appendFileSync(path, `${JSON.stringify([this.#file, Math.round(cpuMs() - this.#startCpuMs)])}\n`)
    await super.teardown()
  }
}
