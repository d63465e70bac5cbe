/**
 * Settings from all their sources. A flag overrides the environment, the environment the file, and the file the default.
 * Every value is validated, even one that another source overrides.
 */
import { dirname, resolve } from 'node:path'
import { nearest } from '@base-kv/base'
import { checkValue } from './check-value.ts'
import { readConfigFile } from './config-file.ts'
import { environmentName, readEnvironment } from './environment.ts'
import { type SettingSpec, type SettingValue, NODE_PAGE } from './setting-spec.ts'
import { configError, type Given, type Origin, originText } from './origin.ts'
import { unexpandedHint } from './unexpanded.ts'

export interface LoadOptions {
  readonly file?: string
  readonly env: Readonly<Record<string, string | undefined>>
  /** Command-line values by dotted key, such as `{'rpc.bind': '127.0.0.1:7701'}`. Undefined values are ignored. */
  readonly overrides?: Readonly<Record<string, unknown>>
  /** The container's memory limit, which is the default of a node's `limits.memoryBytes`. */
  readonly memoryLimitBytes?: number | null
  /** Called for each probable mistake that does not prevent a start. */
  readonly onWarning?: (message: string) => void
}

interface ResolvedSetting {
  readonly value: SettingValue | null
  readonly origin: Origin
}

const DEFAULT: Origin = { kind: 'default' }

export interface Settings {
  /** Null if it is unset and has no default. The caller names the type that the schema gives the key. */
  readonly get: <T>(key: string) => T
  readonly origin: (key: string) => Origin
}

/**
 * @param page documents the schema; hints refer to it
 * @throws KvError BadConfig
 */
export function loadSettings(schema: readonly SettingSpec[], options: LoadOptions, page = NODE_PAGE): Settings {
  const { onWarning = () => {} } = options
  const settings = new Map<string, ResolvedSetting>()
  const fileFolder = options.file === undefined ? '.' : dirname(resolve(options.file))
  const take = (source: readonly Given[], folder: string) => {
    for (const given of source) {
      settings.set(given.key, { value: checkValue(specOf(schema, given.key), given, folder), origin: given.origin })
      const hint = unexpandedHint(specOf(schema, given.key), given.value)
      if (hint) onWarning(`${originText(given.origin)}${given.key} is used literally; ${hint}`)
    }
  }
  if (options.file !== undefined) take(readConfigFile(options.file, schema, onWarning, page), fileFolder)
  take(readEnvironment(options.env, schema, onWarning, page), '.')
  take(flags(schema, options.overrides ?? {}, page), '.')
  for (const spec of schema) {
    if (settings.has(spec.key)) continue
    const isWaived = (settings.get(spec.requiredUnless ?? '')?.value ?? null) !== null
    if (spec.required && !isWaived) throw missing(spec, options.file)
    settings.set(spec.key, { value: spec.default, origin: DEFAULT })
  }

  return {
    get: <T>(key: string): T => settings.get(key)?.value as T,
    origin: (key) => settings.get(key)?.origin ?? DEFAULT,
  }
}

function flags(
  schema: readonly SettingSpec[],
  overrides: Readonly<Record<string, unknown>>,
  page: string,
): readonly Given[] {
  return Object.entries(overrides).flatMap(([key, value]) => {
    if (value === undefined) return []
    const spec = schema.find((each) => each.key === key || each.aliases?.includes(key))
    if (spec) return [{ key: spec.key, value, origin: { kind: 'flag' } as const }]
    const meant = nearest(
      key,
      schema.map((each) => each.key),
    )
    throw configError({ kind: 'flag' }, `unknown key "${key}"`, meant ? `did you mean "${meant}"?` : `see ${page}`)
  })
}

function specOf(schema: readonly SettingSpec[], key: string): SettingSpec {
  const spec = schema.find((each) => each.key === key)
  if (!spec) throw new TypeError(`no such key: ${key}`)
  return spec
}

function missing(spec: SettingSpec, file: string | undefined) {
  const where: Origin = file === undefined ? DEFAULT : { kind: 'file', file, line: 1, column: 1 }
  return configError(
    where,
    `${spec.key} is missing`,
    `${file === undefined ? 'name a file with --config, or set' : 'set it in the file, or'} ${environmentName(spec.key)} in the environment`,
  )
}
