/** The settings in each service's section of the configuration. */
import type { SettingSpec } from './setting-spec.ts'

export interface ServiceSection {
  readonly service: string
  readonly key: 'kvStoreConfig' | 'distWorkerConfig' | 'inboxStoreConfig' | 'retainStoreConfig'
  /** The section's name in Apache BifroMQ. */
  readonly alias?: string
}

export const serviceSections: readonly ServiceSection[] = [
  { service: 'kv.store', key: 'kvStoreConfig' },
  { service: 'dist.worker', key: 'distWorkerConfig', alias: 'distServiceConfig.worker' },
  { service: 'inbox.store', key: 'inboxStoreConfig', alias: 'inboxServiceConfig.store' },
  { service: 'retain.store', key: 'retainStoreConfig', alias: 'retainServiceConfig.store' },
]

/** Keys of Apache BifroMQ that a file may contain but that have no effect, each with what to use instead. */
export const ignoredKeys: ReadonlyMap<string, string> = new Map(
  serviceSections.flatMap(({ service, key, alias }) => {
    const fanOut = service === 'dist.worker' ? `, and ${key}.crowdReceivers sets the fan-out threshold` : ''
    const advice = `load is always measured; the rules of range-split decide when to split${fanOut}`
    return [key, ...(alias ? [alias] : [])].map((section) => [`${section}.splitHinterConfig`, advice] as const)
  }),
)

type Part = Omit<SettingSpec, 'key' | 'aliases'> & { readonly key: string; readonly others?: readonly string[] }

const parts: readonly Part[] = [
  {
    key: 'attributes',
    type: { kind: 'texts' },
    default: {},
    about:
      'Labels shown in the landscape. `zone` overrides `node.zone` for this store. In the environment, write `zone=west,rack=7`.',
  },
  {
    key: 'balanceConfig.balancers',
    type: { kind: 'balancers' },
    default: null,
    defaultText: 'the default balancers',
    about: '[Balancers](#balancers) enabled at startup, such as `replica-count`, with their rules.',
    tradeOff:
      'Replaces the default list; `{}` enables none. Unlisted balancers can be enabled at run time. Run-time ' +
      'overrides take precedence and survive restarts.',
  },
  {
    key: 'balanceConfig.bootstrapDelayMs',
    others: ['balanceConfig.bootstrapDelayInMS'],
    type: { kind: 'integer', min: 100, max: 600_000 },
    default: 2_000,
    about:
      'One node coordinates the bootstrap of a new cluster. If it has not finished after this time, another node tries. Randomized ' +
      'up to twice this value.',
  },
  {
    key: 'balanceConfig.retryDelayMs',
    others: ['balanceConfig.retryDelayInMS'],
    type: { kind: 'integer', min: 100, max: 60_000 },
    default: 1_000,
    about: 'Delay before a balancer retries a failed command on a range. Doubles with each failure, up to 60 s.',
  },
  {
    key: 'balanceConfig.zombieProbeDelayMs',
    others: ['balanceConfig.zombieProbeDelayInMS'],
    type: { kind: 'integer', min: 1_000, max: 3_600_000 },
    default: 15_000,
    about: 'If a running node has lost its replica of a range, it is removed from that range after this time.',
  },
]

export const serviceSettings: readonly SettingSpec[] = serviceSections.flatMap(({ key: section, alias, service }) =>
  parts.map(({ key, others = [], about, tradeOff, ...part }): SettingSpec => {
    const keys = [key, ...others]
    const aliases = [
      ...others.map((one) => `${section}.${one}`),
      ...(alias ? keys.map((one) => `${alias}.${one}`) : []),
    ]
    const words =
      service === 'kv.store'
        ? { about, ...(tradeOff ? { tradeOff } : {}) }
        : { about: `As \`kvStoreConfig.${key}\`, for ${service}.` }
    return { ...part, ...words, key: `${section}.${key}`, ...(aliases.length > 0 ? { aliases } : {}) }
  }),
)
