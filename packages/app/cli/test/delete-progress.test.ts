import { expect, jest } from '@jest/globals'
import { type NodeCluster, noBalancers, sleep, startNodes, test } from '@base-kv/sim/nodes'
import { start } from './simulated-cli.ts'

const KEYS = 12_000

async function startFilled() {
  const c = await startNodes(1, { settings: noBalancers })
  for (let first = 0; first < KEYS; first += 500)
    await c.client.batch(Array.from({ length: 500 }, (_, i) => ({ put: { key: `a/${first + i}`, value: '' } })))
  return c
}

/** Delays each message that a command sends on its pipeline. */
function slowDown(c: NodeCluster) {
  const open = c.wiring.openChannel.bind(c.wiring)
  jest.spyOn(c.wiring, 'openChannel').mockImplementation((caller, address) => {
    const channel = open(caller, address)
    const bidi = channel.bidi.bind(channel)
    channel.bidi = (...args) => {
      const stream = bidi(...args)
      if (!args[0].endsWith('/Pipeline')) return stream
      const send = stream.write.bind(stream)
      stream.write = (message) => (void sleep(700).then(() => send(message)), true)
      return stream
    }
    return channel
  })
}

test('on a terminal, del shows how many keys it has deleted so far', async () => {
  const c = await startFilled()
  slowDown(c)
  const { code, stdout, stderr } = await start(c, 'del --prefix a/', { hasTerminal: true }).result
  expect([code, JSON.parse(stdout)]).toEqual([0, { deleted: KEYS }])
  const counts = [...stderr.matchAll(/deleted (\d+) keys, \d+s/g)].map(([, count]) => Number(count))
  expect(counts.filter((count) => count > 0 && count < KEYS)).not.toEqual([])
  expect(counts).toEqual(counts.toSorted((a, b) => a - b))
  expect(stderr.endsWith('\r\x1b[K')).toBe(true)
})

test('in a pipe, del prints only its result', async () => {
  const c = await startFilled()
  slowDown(c)
  expect(await start(c, 'del --prefix a/ -o raw').result).toEqual({ code: 0, stdout: `${KEYS}\n`, stderr: '' })
})

test('if onProgress throws, deleteRange stops and says that it has deleted keys', async () => {
  const c = await startFilled()
  const onProgress = () => {
    throw new Error('enough')
  }
  await expect(c.client.deleteRange({ prefix: 'a/' }, { onProgress })).rejects.toMatchObject({ code: 'OutcomeUnknown' })
  expect(await c.client.count()).toBeGreaterThan(0)
})
