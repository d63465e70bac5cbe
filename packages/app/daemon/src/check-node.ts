/** The start-up checks that need no port and change nothing on disk, for `base-kv node check`. */
import { accessSync, constants, existsSync, statSync } from 'node:fs'
import { dirname } from 'node:path'
import { KvError, silentLog } from '@base-kv/base'
import { type GivenBalancer, schema, type SettingSpec } from '@base-kv/config'
import { realClock, realTimers } from '@base-kv/process'
import { chooseBalancers } from './balancing/choose-balancers.ts'
import type { NodeConfig } from './config/index.ts'
import { expiryProblems } from './membership/own-problems.ts'
import { NodeSecurity } from './security/node-security.ts'

/**
 * Loads certificates, the access file, plugins and balancer rules.
 * @throws KvError BadConfig
 */
export async function checkNode(config: NodeConfig, onWarning: (message: string) => void): Promise<void> {
  const security = await NodeSecurity.load(config, { clock: realClock, timers: realTimers, log: silentLog })
  for (const warning of await security.warnings()) onWarning(warning)
  const expiring = security.chains.flatMap(({ setting, links }) =>
    expiryProblems(config.node.name, setting, links, realClock.wallMs()),
  )
  for (const { severity, message } of expiring) if (severity === 'warning') onWarning(message)
  await chooseBalancers(config, silentLog)

  let existing = config.dataDir
  while (!existsSync(existing)) existing = dirname(existing)
  if (!statSync(existing).isDirectory()) {
    throw new KvError('BadConfig', `dataDir: ${existing} is not a directory`, { hint: 'choose another path' })
  }
  try {
    accessSync(existing, constants.W_OK)
  } catch {
    // Not an error: the node may run as another user.
    onWarning(`dataDir: the current user cannot write to ${existing}`)
  }
}

/** The value of every setting by its dotted key, with secrets hidden. */
export const effectiveSettings = (config: NodeConfig): Record<string, unknown> =>
  Object.fromEntries(schema.map((spec) => [spec.key, settingOf(config, spec)]))

function settingOf(config: NodeConfig, { key, type, secret }: SettingSpec): unknown {
  const value = key
    .split('.')
    .reduce<unknown>((parent, name) => (parent as Record<string, unknown> | null)?.[name], config)
  if (value === null || value === undefined) return null
  if (secret) return '(hidden)'
  if (type.kind === 'plugins') return config.plugins.map(({ name }) => name)
  if (type.kind !== 'balancers') return value
  const rulesOf = ({ rules }: GivenBalancer) => Object.fromEntries(rules.map((rule) => [rule.key, rule.value]))
  return Object.fromEntries((value as GivenBalancer[]).map((balancer) => [balancer.name, rulesOf(balancer)]))
}
