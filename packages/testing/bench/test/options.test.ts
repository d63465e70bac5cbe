import { describe, expect, test } from '@jest/globals'
import { KvError } from '@base-kv/base'
import { parseOptions } from '../src/options.ts'

describe('the command line', () => {
  test('without options: both sides, everything but memory', () => {
    expect(parseOptions([])).toEqual({
      sides: ['ours', 'etcd'],
      suites: ['rest', 'put', 'get', 'mix', 'scan', 'batch', 'client'],
      seconds: 4,
      rounds: 3,
      warmUpSeconds: 30,
      output: 'bench/latest.json',
      rangeCounts: [1, 4],
      workloads: ['put', 'get', 'client', 'batch', 'txn'],
      capCores: 0.2,
      ranges: 1000,
      entries: 1_000_000,
      parts: ['reshape', 'idle', 'spread', 'restart'],
    })
  })

  test('every option', () => {
    const args = [
      '--only',
      'ours',
      '--suite',
      'put',
      '--suite=client',
      '--seconds',
      '2',
      '--rounds',
      '1',
      '--warm-up',
      '7',
      '--output',
      'x.json',
    ]
    expect(parseOptions(args)).toEqual({
      ...(parseOptions([]) as object),
      sides: ['ours'],
      suites: ['put', 'client'],
      seconds: 2,
      rounds: 1,
      warmUpSeconds: 7,
      output: 'x.json',
    })
    expect(parseOptions(['--suite', 'ranges', '--ranges', '10', '--part', 'idle'])).toMatchObject({
      parts: ['idle'],
      sides: ['ours'],
      output: 'bench/ranges.json',
      ranges: 10,
    })
    expect(parseOptions(['--suite', 'snapshot'])).toMatchObject({ output: 'bench/snapshot.json' })
    expect(parseOptions(['--suite', 'overload'])).toMatchObject({ sides: ['ours'], output: 'bench/overload.json' })
    expect(parseOptions(['--suite', 'put'])).toMatchObject({ output: 'bench/latest.json' })
    expect(parseOptions(['--two-ranges'])).toMatchObject({
      rangeCounts: [1, 2],
      output: 'bench/two-ranges.json',
    })
    expect(parseOptions(['--suite', 'growth', '--one-range'])).toMatchObject({
      oneRange: true,
      output: 'bench/growth-one-range.json',
    })
    expect(parseOptions(['-h'])).toBe('help')
  })

  test('the options of the sharding suite', () => {
    expect(parseOptions(['--suite', 'sharding'])).toMatchObject({
      sides: ['ours'],
      rangeCounts: [1, 4, 32, 256],
      output: 'bench/sharding.json',
    })
    const args = '--suite sharding --range-counts 32,1,4,32 --workload get,txn --workload put --baseline /a/../b'
    expect(parseOptions(args.split(' '))).toMatchObject({
      rangeCounts: [1, 4, 32],
      workloads: ['get', 'txn', 'put'],
      baseline: '/b',
    })
  })

  test('the entry suite takes a baseline and writes its own file', () => {
    expect(parseOptions(['--suite', 'entry', '--baseline', '/b'])).toMatchObject({
      baseline: '/b',
      seconds: 5,
      output: 'bench/entry.json',
    })
  })

  test('the scale suite has a CPU cap', () => {
    expect(parseOptions(['--suite', 'scale'])).toMatchObject({ capCores: 0.2 })
    expect(parseOptions('--suite scale --seconds 5 --cpu-cap 25'.split(' '))).toMatchObject({
      seconds: 5,
      capCores: 0.25,
    })
  })

  test('the disk suite compares one node of each system under a memory limit', () => {
    expect(parseOptions(['--suite', 'disk'])).toMatchObject({
      sides: ['ours', 'etcd'],
      disk: { nodes: 1, limitMib: 512 },
      seconds: 10,
      output: 'bench/disk.json',
    })
    expect(
      parseOptions('--suite disk --nodes 3 --memory-limit 1024 --megabytes 20000 --baseline /b'.split(' ')),
    ).toMatchObject({
      disk: { nodes: 3, limitMib: 1024 },
      megabytes: 20_000,
      baseline: '/b',
      output: 'bench/disk-3.json',
    })
  })

  test.each<[string[], RegExp]>([
    [['--suite', 'putt'], /--suite is "putt"; allowed: put, get, batch, mix, scan, client/],
    [['--suite', 'ranges', '--suite', 'put'], /ranges runs alone/],
    [['--suite', 'growth', '--two-ranges'], /does not apply/],
    [['--only', 'mine'], /--only is "mine"; allowed: ours, etcd/],
    [['--seconds', '0'], /--seconds is "0"; allowed: 1 to 3600/],
    [['--rounds', '1.5'], /--rounds is "1.5"/],
    [['--suite', 'sharding', '--range-counts', '1,,4'], /--range-counts is ""; allowed: 1 to 1024/],
    [['--suite', 'sharding', '--workload', 'put,gett'], /--workload is "gett"; allowed: put, get/],
    [['--baseline', '/b'], /--baseline applies only to --suite sharding or entry/],
    [['--warm-up', '0'], /--warm-up is "0"; allowed: 1 to 3600/],
    [['--suite', 'scale', '--cpu-cap', '4'], /--cpu-cap is "4"; allowed: 5 to 100/],
    [['--suite', 'scale', '--range-counts', '4'], /--range-counts does not apply to --suite scale/],
    [['--two-ranges', '--range-counts', '4'], /exclude each other/],
    [['--one-range'], /--one-range applies only to --suite growth/],
    [['--memory-limit', '512'], /--memory-limit applies only to --suite disk/],
    [['--suite', 'soak', '--megabytes', '500'], /--megabytes needs --memory-limit/],
    [['--suite', 'disk', '--memory-limit', '255'], /--memory-limit is "255"; allowed: 256 to/],
    [['--sweet'], /--sweet/],
    [['put'], /put/],
  ])('%j is refused', (args, message) => {
    let refusal: unknown
    try {
      parseOptions(args)
    } catch (thrown) {
      refusal = thrown
    }
    expect(refusal).toBeInstanceOf(KvError)
    expect(refusal).toMatchObject({ code: 'BadRequest', message: expect.stringMatching(message) })
  })
})
