import { once } from 'node:events'
import { createServer } from 'node:net'
import { afterEach, beforeEach, expect, jest, test } from '@jest/globals'
import { freeBasePort, freePorts, releasePorts } from '../src/index.ts'

// Every search starts at the same block.
beforeEach(() => void jest.spyOn(Math, 'random').mockReturnValue(0.5))
afterEach(async () => {
  jest.restoreAllMocks()
  await releasePorts()
})

const listen = async (port: number) => {
  const server = createServer()
  await once(server.listen(port, '127.0.0.1'), 'listening')
  return server
}

test('ports that nothing listens on yet are not handed out again', async () => {
  const bases = await Promise.all([freeBasePort(9), freeBasePort(9)])
  const ofNodes = bases.flatMap((base) => Array.from({ length: 9 }, (_, i) => [base + 1 + i, base + 391 + i]).flat())
  const ports = [...ofNodes, ...(await freePorts(90)), ...(await freePorts(90)), ...(await freePorts(90))]
  expect(new Set(ports).size).toBe(2 * 18 + 3 * 90)
})

test('a reservation is a listening socket, so that other processes see it', async () => {
  await expect(listen(await freeBasePort(1))).rejects.toMatchObject({ code: 'EADDRINUSE' })
})

test('a block with a port in use is skipped', async () => {
  const base = await freeBasePort(3)
  await using _server = await listen(base + 392)
  await releasePorts()
  expect(await freeBasePort(3)).not.toBe(base)
})

test('a long run does not use up the blocks', async () => {
  for (let call = 0; call < 400; call++) expect(await freePorts(1)).toHaveLength(1)
})

test('more ports than a block has are refused', async () => {
  await expect(freeBasePort(10)).rejects.toThrow('ports for 9 nodes')
  await expect(freePorts(91)).rejects.toThrow('90 consecutive ports')
})
