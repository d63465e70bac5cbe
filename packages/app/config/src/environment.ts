/** Reads settings from the environment. A variable is named after its key: BASE_KV_RPC_BIND sets rpc.bind. */
import { nearest } from '@base-kv/base'
import { splitList } from './coerce.ts'
import { balancersFromText } from './given-balancers.ts'
import { configError, type Given, type Origin } from './origin.ts'
import { type SettingSpec, NODE_PAGE } from './setting-spec.ts'

const PREFIX = 'BASE_KV_'
/** A node may share its environment with an MQTT broker. */
const BROKER_PREFIX = 'BASE_KV_MQTT_'
/** Variables of the CLI and of the test tools. */
const OTHERS =
  /^BASE_KV_(DATA|DEBUG|ENDPOINTS|EXIT_FILE|KILL_POINT|MQTT_USER|MQTT_PASSWORD|NEW_CLUSTER|OUTPUT|PROCESS_NUMBER|STARTED_BY|SUPERVISOR|TOKEN|TOKEN_FILE|TOUR_PID|FUZZ_\w+|RESHAPE_SECONDS)$/
/** `NAME=value` as Kubernetes sets it in every pod for a service whose name starts with base-kv. */
const SERVICE_LINK = /^\w+_(SERVICE_(HOST|PORT)|PORT_\d+_(TCP|UDP)|PORT=(tcp|udp):)/

/** `storage.flushAgeMs` is BASE_KV_STORAGE_FLUSH_AGE_MS. */
export function environmentName(key: string): string {
  return (
    PREFIX +
    key
      .replaceAll(/([a-z])([A-Z])/g, '$1_$2')
      .replaceAll('.', '_')
      .toUpperCase()
  )
}

/** Also accepts the name without underscores inside a segment: BASE_KV_DATADIR for BASE_KV_DATA_DIR. */
export function environmentNames(key: string): ReadonlySet<string> {
  return new Set([environmentName(key), PREFIX + key.replaceAll('.', '_').toUpperCase()])
}

/** A variable within two edits of a setting's name is rejected as a typo. Other unknown variables cause a warning. */
export function readEnvironment(
  env: Readonly<Record<string, string | undefined>>,
  specs: readonly SettingSpec[],
  onWarning: (message: string) => void,
  page = NODE_PAGE,
): readonly Given[] {
  checkNames(env, specs, onWarning, page)
  return specs.flatMap((spec) => {
    const found: { value: string; origin: Origin & { kind: 'environment' } }[] = []
    for (const key of [spec.key, ...(spec.aliases ?? [])]) {
      for (const name of environmentNames(key)) {
        const value = env[name]
        if (value !== undefined && value !== '') found.push({ value, origin: { kind: 'environment', name } })
      }
    }
    const [first, second] = found
    if (!first) return []
    if (second && second.value !== first.value) {
      throw configError(
        second.origin,
        `${spec.key} is set twice, here and as ${first.origin.name}`,
        `keep ${environmentName(spec.key)} only`,
      )
    }
    return [{ key: spec.key, value: fromText(spec, first.value, first.origin), origin: first.origin }]
  })
}

function checkNames(
  env: Readonly<Record<string, string | undefined>>,
  specs: readonly SettingSpec[],
  onWarning: (message: string) => void,
  page: string,
): void {
  const known = new Set(
    specs.flatMap((spec) => [spec.key, ...(spec.aliases ?? [])].flatMap((key) => [...environmentNames(key)])),
  )
  const isBroker = [...known].some((name) => name.startsWith(BROKER_PREFIX))
  for (const name of Object.keys(env)) {
    if (!isBroker && name.startsWith(BROKER_PREFIX)) continue
    if (!name.startsWith(PREFIX) || known.has(name) || OTHERS.test(name)) continue
    const meant = nearest(name, known, 2)
    if (meant) throw configError({ kind: 'environment', name }, 'unknown setting', `did you mean ${meant}?`)
    if (!env[name] || SERVICE_LINK.test(`${name}=${env[name]}`)) continue
    // The usual mistake is to leave out the section, as in BASE_KV_SEEDS.
    const candidates = [...known].filter((candidate) => candidate.endsWith(`_${name.slice(PREFIX.length)}`))
    const guess = candidates.slice(0, 2).join(' or ') || nearest(name, known, 4)
    onWarning(`environment ${name}: unknown setting, ignored; ${guess ? `did you mean ${guess}?` : `see ${page}`}`)
  }
}

/** Parses the settings that are maps. coerce.ts converts the others. */
function fromText(spec: SettingSpec, text: string, origin: Origin): unknown {
  switch (spec.type.kind) {
    case 'balancers':
      return balancersFromText(text, origin)
    case 'texts':
      return Object.fromEntries(splitList(text).map(nameAndText))
    default:
      return text
  }
}

function nameAndText(pair: string): [string, string] {
  const at = pair.indexOf('=')
  return at < 0 ? [pair, ''] : [pair.slice(0, at), pair.slice(at + 1)]
}
