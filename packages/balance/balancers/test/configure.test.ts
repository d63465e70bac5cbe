/** How a configuration file resolves to a service's balancers. */
import { describe, expect, test } from '@jest/globals'
import { configure, FactoryRegistry, type NamedBalancers, pluginFactories } from '@base-kv/runtime/internal'
import { builtInFactories } from '../src/index.ts'

const configured = (service: string, named: NamedBalancers | null) =>
  configure(new FactoryRegistry(builtInFactories(2)), service, { named })
const on = (service: string, named: NamedBalancers | null) =>
  configured(service, named)
    .balancers.filter(({ isDisabled }) => !isDisabled)
    .map(({ factory }) => factory.shortName)
const name = (last: string) => `org.apache.bifromq.dist.worker.balance.${last}BalancerFactory`

describe('the balancers of a service', () => {
  test('are the defaults if the file lists none', () => {
    expect(on('kv.store', null)).toEqual([
      'unreachable-replica',
      'replica-count',
      'range-leader',
      'range-split',
      'range-merge',
    ])
  })

  test('are those that the file lists; the others can be enabled later, and those that are always on stay on', () => {
    expect(on('dist.worker', { [name('RangeLeader')]: {} })).toEqual(['unreachable-replica', 'range-leader'])
    expect(on('dist.worker', {})).toEqual(['unreachable-replica'])
    expect(configured('dist.worker', {}).balancers).toHaveLength(5)
  })

  test("accept BifroMQ's names of balancers and rules", () => {
    const { balancers, problems } = configured('dist.worker', {
      [name('DistWorkerSplit')]: { maxCPUUsage: 0.5, maxIODensity: 50, ioNanosLimitPerRange: 100 },
    })
    expect(problems).toEqual([])
    const split = balancers.find(({ factory }) => factory.shortName === 'range-split')
    expect(split).toMatchObject({
      isDisabled: false,
      rules: { maxCpuUsagePerRange: 0.5, maxIODensityPerRange: 50, ioNanosLimitPerRange: 100 },
    })
  })

  test('report every problem', () => {
    const replicas = name('ReplicaCnt')
    const given = { votersPerRange: 2, learners: 1 }
    const split = { maxCPUUsage: 0.5, maxCpuUsagePerRange: 0.6 }
    const { problems } = configured('dist.worker', {
      [name('RangeLeeder')]: {},
      [replicas]: given,
      'range-leader': {},
      [name('RangeLeader')]: {},
      'range-split': split,
    })
    expect(problems).toMatchObject([
      { kind: 'unknown', meant: name('RangeLeader') },
      { kind: 'rule', name: replicas, problem: { key: 'votersPerRange', given: '2' } },
      { kind: 'rule', name: replicas, problem: { key: 'learners' } },
      { kind: 'twice', className: name('RangeLeader') },
      { kind: 'rule', name: 'range-split', problem: { allowed: 'either maxCPUUsage or maxCpuUsagePerRange' } },
    ])
  })
})

describe('the balancers of a plugin', () => {
  const quiet = { make: () => ({ initial: 0, balance: () => ({ state: 0, moves: [], waitMs: null, reason: '' }) }) }

  test("have the plugin's names in every service, and are disabled until configured", () => {
    const mine = 'com.example.QuietNightsFactory'
    const registry = new FactoryRegistry([...builtInFactories(2), ...pluginFactories({ balancers: { [mine]: quiet } })])
    const isOff = (named: NamedBalancers | null) =>
      configure(registry, 'kv.store', { named }).balancers.find(({ factory }) => factory.className === mine)?.isDisabled
    expect([isOff(null), isOff({ [mine]: {} }), isOff({ QuietNightsFactory: {} })]).toEqual([true, false, false])
  })

  test.each([
    ['no balancers', {}, 'the export has no "balancers"'],
    ['a name with blanks', { balancers: { 'a b': quiet } }, '"a b" is not a valid balancer name'],
    ['what is no balancer', { balancers: { mine: {} } }, 'mine is not a balancer: it has no function "make"'],
  ])('are refused: %s', (_what, exported, message) => {
    expect(() => pluginFactories(exported)).toThrow(message)
  })

  test('whose make() returns no balancer are rejected when the first store creates one', () => {
    const [factory] = pluginFactories({ balancers: { mine: { make: () => undefined } } })
    expect(() => factory?.make()).toThrow('mine is not a balancer')
  })
})
