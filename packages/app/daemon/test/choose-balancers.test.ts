/** The balancers that a configuration file selects. */
import { afterAll, describe, expect, test } from '@jest/globals'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type Configured, effectiveRules } from '@base-kv/runtime/internal'
import { chooseBalancers, type ChosenBalancers, loadNodeConfig } from '../src/index.ts'

const folder = mkdtempSync(join(tmpdir(), 'base-kv-balancers-'))
afterAll(() => rmSync(folder, { recursive: true, force: true }))

const silent = { debug() {}, info() {}, warn() {}, error() {}, child: () => silent }

function chosen(text: string, env: Record<string, string> = {}): Promise<ChosenBalancers> {
  const file = join(folder, 'node.yaml')
  writeFileSync(file, `node: { name: n1 }\ndataDir: d\n${text}`)
  return chooseBalancers(loadNodeConfig({ file, env }), silent)
}

function balancer({ of }: ChosenBalancers, service: string, name: string): Configured {
  return of.get(service)!.balancers.find(({ factory }) => factory.className.endsWith(`.${name}`))!
}
const rulesOf = ({ factory, rules }: Configured) => effectiveRules(factory.specs, rules)
const running = ({ of }: ChosenBalancers, service: string): string[] =>
  of.get(service)!.balancers.flatMap(({ factory, isDisabled }) => {
    return isDisabled || factory.isBuiltin ? [] : factory.className.replace(/.*\./, '')
  })

/** The example from the specification. */
const SPECIFIED = `distWorkerConfig:
  balanceConfig:
    balancers:
      org.apache.bifromq.dist.worker.balance.ReplicaCntBalancerFactory:
        votersPerRange: 3
        learnersPerRange: -1
`

describe('configured balancers', () => {
  test("run with their rules, and the others start disabled, as in the specification's example", async () => {
    const all = await chosen(SPECIFIED)
    expect(running(all, 'dist.worker')).toEqual(['ReplicaCntBalancerFactory'])
    expect(rulesOf(balancer(all, 'dist.worker', 'ReplicaCntBalancerFactory'))).toMatchObject({
      votersPerRange: 3,
      learnersPerRange: -1,
    })
    expect(balancer(all, 'dist.worker', 'RangeSplitBalancerFactory').isDisabled).toBe(true)
    expect(running(all, 'kv.store')).toEqual([
      'ReplicaCntBalancerFactory',
      'RangeLeaderBalancerFactory',
      'RangeSplitBalancerFactory',
      'RangeMergeBalancerFactory',
    ])
  })

  test.each([
    ['an empty payload means default rules', 'org.apache.bifromq.kv.store.balance.RangeLeaderBalancerFactory:'],
    ['a short name does', 'range-leader: {}'],
    ['a list does', '- range-leader'],
  ])('%s', async (_what, line) => {
    const all = await chosen(`kvStoreConfig:\n  balanceConfig:\n    balancers:\n      ${line}\n`)
    expect(running(all, 'kv.store')).toEqual(['RangeLeaderBalancerFactory'])
  })

  test('an empty list, in the file or the environment, disables all', async () => {
    expect(running(await chosen('kvStoreConfig: { balanceConfig: { balancers: {} } }\n'), 'kv.store')).toEqual([])
    const env = { BASE_KV_KV_STORE_CONFIG_BALANCE_CONFIG_BALANCERS: '{"range-split": {"maxRangesPerStore": 7}}' }
    const all = await chosen('', env)
    expect(running(all, 'kv.store')).toEqual(['RangeSplitBalancerFactory'])
    expect(rulesOf(balancer(all, 'kv.store', 'RangeSplitBalancerFactory')).maxRangesPerStore).toBe(7)
  })

  test('sections, delays and rules accept their BifroMQ names', async () => {
    const all = await chosen(`inboxServiceConfig:
  store:
    balanceConfig:
      bootstrapDelayInMS: 3000
      retryDelayInMS: 2000
      zombieProbeDelayInMS: 20000
      balancers:
        org.apache.bifromq.inbox.store.balance.RangeSplitBalancerFactory: { maxCPUUsage: 0.5 }
`)
    expect(all.of.get('inbox.store')).toMatchObject({ retryMs: 2_000, bootstrapDelayMs: 3_000 })
    expect(rulesOf(balancer(all, 'inbox.store', 'UnreachableReplicaRemovalBalancerFactory'))).toEqual({
      zombieProbeDelayMs: 20_000,
    })
    expect(rulesOf(balancer(all, 'inbox.store', 'RangeSplitBalancerFactory')).maxCpuUsagePerRange).toBe(0.5)
  })
})

describe('a mistake is rejected with its position, the given value and a suggestion', () => {
  const rules = (line: string) =>
    `kvStoreConfig:\n  balanceConfig:\n    balancers:\n      replica-count:\n        ${line}\n`
  test.each([
    [
      'an unknown balancer, of a service that is not hosted here',
      SPECIFIED.replace('ReplicaCnt', 'ReplicaCount'),
      'FILE:6:7: dist.worker has no balancer "org.apache.bifromq.dist.worker.balance.ReplicaCountBalancerFactory"; ' +
        'did you mean "org.apache.bifromq.dist.worker.balance.ReplicaCntBalancerFactory"?',
    ],
    [
      'an even number of voters',
      rules('votersPerRange: 2'),
      'FILE:7:25: rule votersPerRange is 2; allowed: an odd whole number from 1 to 999999; or omit it to use ' +
        'the default',
    ],
    [
      'a mistyped rule',
      rules('voterPerRange: 3'),
      'FILE:7:24: rule voterPerRange is 3; allowed: one of votersPerRange, learnersPerRange, ' +
        'replaceDeadAfterMs, copysets; did you mean "votersPerRange"?',
    ],
    ['not a number', rules('votersPerRange: .nan'), 'FILE:7:25: rule votersPerRange is NaN; allowed: an odd'],
    [
      'one balancer under two names',
      'kvStoreConfig: { balanceConfig: { balancers: [range-leader, org.apache.bifromq.kv.store.balance.RangeLeaderBalancerFactory] } }\n',
      'FILE:3:61: org.apache.bifromq.kv.store.balance.RangeLeaderBalancerFactory is listed twice',
    ],
    [
      'neither names nor rules',
      'kvStoreConfig: { balanceConfig: { balancers: all } }\n',
      'FILE:3:46: kvStoreConfig.balanceConfig.balancers is "all"; allowed: a map of balancer names',
    ],
    [
      'a mistyped key of the section',
      'kvStoreConfig: { balanceConfig: { balancer: {} } }\n',
      'FILE:3:35: unknown key "kvStoreConfig.balanceConfig.balancer"; did you mean "kvStoreConfig.balanceConfig.balancers"?',
    ],
  ])('%s', async (_what, text, refusal) => {
    let reported = ''
    try {
      await chosen(text)
    } catch (thrown) {
      const { code, message, hint } = thrown as { code: string; message: string; hint: string }
      expect(code).toBe('BadConfig')
      reported = `${message}; ${hint}`.replace(join(folder, 'node.yaml'), 'FILE')
    }
    expect(reported).toContain(refusal)
  })
})

describe.each([
  ['kv.store', 'kvStoreConfig'],
  ['inbox.store', 'inboxStoreConfig'],
  ['retain.store', 'retainStoreConfig'],
  ['dist.worker', 'distWorkerConfig'],
])('the preferred zones of %s', (service, section) => {
  const withZones = (value: string) =>
    chosen(`${section}: { balanceConfig: { balancers: { range-leader: { preferredZones: ${value} } } } }`)

  test.each([
    ['[east, 2]', ['east', '2']],
    ['east', ['east']],
    ['[01, 1.10]', ['01', '1.10']],
    ['01', ['01']],
    ['"east,west"', ['east', 'west']],
  ])('can be written as %s', async (value, preferredZones) => {
    expect(balancer(await withZones(value), service, 'RangeLeaderBalancerFactory').listRules).toEqual({
      preferredZones,
    })
  })

  test('must be different names', async () => {
    await expect(withZones('[east, east]')).rejects.toThrow(
      'rule preferredZones is ["east","east"]; allowed: a list of up to 8 different zone names',
    )
  })
})
