/** The balancer commands and routes use node names, short range IDs and real units, and say what they did. */
import { expect } from '@jest/globals'
import { shortRangeId } from '@base-kv/base'
import { type NodeCluster, sleep, startNodes, test } from '@base-kv/sim/nodes'
import { ok, preSplit, run, start } from './simulated-cli.ts'

const INTERNAL = /[\da-f]{8}-[\da-f]{4}-|store [\da-f]{8}|\d_\d|\b(units?|NaN|Infinity|undefined)\b/
const READS = ['why', 'plan', 'log', 'pins', 'what-if --add-nodes 2', 'what-if --lose-node n2']

async function onTerminal(c: NodeCluster, line: string): Promise<string> {
  const { result } = start(c, line)
  Object.assign(process.stdout, { isTTY: true, columns: 80 })
  return (await result).stdout
}

/** Checks every table, and every sentence in the JSON, which is that of the routes. @returns those sentences */
async function readAll(c: NodeCluster): Promise<string> {
  const sentences: string[] = []
  for (const read of READS) {
    JSON.parse(await ok(c, `balancer ${read}`), (key, value) => {
      if (key === 'reason' || key === 'caveats') sentences.push(String(value))
      return value
    })
    const narrow = await onTerminal(c, `balancer ${read}`)
    expect(narrow.split('\n').filter((line) => line.includes('  ') && line.length > 80)).toEqual([])
    expect(narrow + (await ok(c, `balancer ${read} -o table`))).not.toMatch(INTERNAL)
  }
  expect(sentences.filter((one) => INTERNAL.test(one))).toEqual([])
  return sentences.join('\n')
}

test('a node that is down or was wiped has a name, and a range a short ID', async () => {
  const c = await startNodes(3)
  await preSplit(c, 3)
  await sleep(20_000)
  await ok(c, 'balancer pin --all --kind leader')
  expect(await readAll(c)).toMatch(/the split before range r\d+ is pinned/)
  c.named('n3').crash()
  await sleep(30_000)
  expect(await readAll(c)).toContain('n3 is down, but there is no spare node')
  c.named('n3').disk.wipe()
  await c.named('n3').start()
  await sleep(70_000)
  expect(await readAll(c)).toContain('the former store of n3 is')
})

test('a split for load is explained in real units, and the JSON keeps the internal figures', async () => {
  const c = await startNodes(3)
  for (let i = 0; i < 50; i++) await c.client.put(`k${i}`, Buffer.alloc(100_000))
  await sleep(30_000)
  for (let i = 0; i < 600; i++) await Promise.all([c.client.get(`k${c.random.below(50)}`), sleep(30)])
  expect(JSON.parse(await ok(c, 'balancer plan')).idle).toContainEqual(
    expect.objectContaining({
      reason: expect.stringMatching(
        /^range r0: the range serves \d\d keys\/s.* \d+%.* must last \d+ (s|min|min \d+ s) to justify a split/,
      ),
      figures: expect.objectContaining({ loadBefore: expect.any(Number), cost: expect.any(Number) }),
    }),
  )
  await readAll(c)
})

test('short range IDs are accepted, and JSON and raw output keep the full ID', async () => {
  const c = await startNodes(1)
  await preSplit(c, 2)
  await sleep(2_000)
  const { id } = (await c.ranges())[1]!
  const range = `--range ${shortRangeId(id)}`
  expect(JSON.parse(await ok(c, `balancer why ${range}`)).ranges).toMatchObject([{ id }])
  expect(await ok(c, `balancer pin ${range} --kind leader -o table`)).toBe('set 1 pin\n')
  expect(await ok(c, 'balancer pins -o raw')).toContain(`leader\t${id}\t`)
  expect(await ok(c, `balancer pin ${range} --kind leader --for 0 -o table`)).toBe('removed 1 pin\n')
  expect(await ok(c, `balancer unpin ${range} -o table`)).toBe('removed 1 pin\n')
  expect(await run(c, 'balancer unpin --range r7')).toMatchObject({
    code: 3,
    stderr: expect.stringContaining('Range not found: r7'),
  })
})

test('a change is confirmed in a pipe, with a warning if it has no effect', async () => {
  const c = await startNodes(1)
  expect(JSON.parse(await ok(c, 'balancer disable range-merge'))).toEqual({
    message: 'range-merge is disabled on every store',
  })
  await sleep(2_000)
  const { stdout, stderr } = await run(c, 'balancer rules set range-merge coldForMs=1m')
  expect(JSON.parse(stdout)).toEqual({ message: 'range-merge: set coldForMs=60000' })
  expect(stderr).toBe('warning: coldForMs is not in effect: the balancer is disabled\n')
  expect(await ok(c, 'balancer what-if --rule coldForMs=0')).toContain('range-merge have no effect')
})

test('a command that would ignore an argument or do nothing is refused', async () => {
  const c = await startNodes(1)
  await sleep(2_000)
  for (const line of [
    'rules set range-merge coldForMs=1 coldForMs=2',
    'rules set range-merge {"coldForMs":1,"coldForMs":2}',
    'rules set range-merge {"coldForMs":1e999}',
    'rules set range-merge {}',
    'rules unset range-merge coldFor',
    'what-if --rule coldForMs=1 --rule range-merge.coldForMs=2',
    'what-if --enable range-merge --disable range-merge',
    'pin --range r0 --kind split',
    'unpin --range r0 --all',
  ])
    expect([line, (await run(c, `balancer ${line}`)).code]).toEqual([line, 2])
})

const suggestedIn = (text: string): string => /`\S*base-kv (balancer (?:unpin|rules)[^`]*)`/.exec(text)?.[1] ?? ''

test('setting an automatic rule to its default says what it replaces, and shows in the list', async () => {
  const c = await startNodes(1)
  await sleep(2_000)
  const answer = await ok(c, 'balancer rules set range-split maxLoadPerRange=1000 -o table')
  expect(answer).toContain('maxLoadPerRange replaces the automatic behaviour, in which a range is split only if')
  await sleep(2_000)
  expect(await ok(c, 'balancer list -o table')).toMatch(/enabled +maxLoadPerRange=1000 \(automatic: /)
  await ok(c, suggestedIn(answer))
  await sleep(2_000)
  expect(await ok(c, 'balancer list -o table')).toMatch(/\(automatic: [^)]*maxLoadPerRange=1000\)/)
})

test('the advice to remove a pin runs as printed', async () => {
  const c = await startNodes(1)
  await preSplit(c, 2)
  await sleep(20_000)
  await ok(c, 'balancer pin --all --kind leader')
  for (const kind of ['split', 'leader']) {
    const advice = suggestedIn(await ok(c, 'balancer why -o table'))
    expect(advice).toContain(`--kind ${kind}`)
    expect(await ok(c, `${advice} -o table`)).toBe('removed 1 pin\n')
  }
})

test('on a terminal, why shows what is ok only for a single range', async () => {
  const c = await startNodes(3)
  await preSplit(c, 3)
  await sleep(20_000)
  expect(await onTerminal(c, 'balancer why')).toContain('no range needs a change')
  await ok(c, 'balancer disable range-merge')
  await sleep(5_000)
  const brief = await onTerminal(c, 'balancer why')
  expect(brief).toMatch(/range-merge +disabled[^]*-o wide adds/)
  expect(brief).not.toContain('replica-count')
  for (const flag of ['--range r0', '-o wide'])
    expect(await onTerminal(c, `balancer why ${flag}`)).toMatch(/replica-count +ok/)
})
