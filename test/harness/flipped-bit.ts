import { randomBytes } from 'node:crypto'
import { globSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect } from '@jest/globals'
import { freeBasePort, until } from '@base-kv/test-kit'
import type { UserProject } from './installation.ts'

const KEYS = 1_000

/** Flips a bit in the newest versions of several keys under a running node. An unverified read would return the overwritten value. */
export async function expectFlippedBitToFail(project: UserProject): Promise<void> {
  const port = await freeBasePort(1)
  const data = join(project.path, 'flipped')
  // The scrub must not find the bit first.
  const env = `BASE_KV_DATA=${data} BASE_KV_ENDPOINTS=127.0.0.1:${port + 1} BASE_KV_STORAGE_SCRUB_BYTES_PER_SECOND=64KiB`
  const baseKv = (line: string) => project.transcript(`${env} base-kv ${line}`)
  const ok = async (line: string) => expect(await baseKv(line)).toMatchObject({ code: 0 })
  const keys = Array.from({ length: KEYS }, (_, at) => `${KEYS + at}/${randomBytes(8).toString('hex')}`)
  const victims = keys.filter((_, at) => at % 100 === 50)
  try {
    await ok(`cluster up --detach --nodes 1 --base-port ${port}`)
    for (const version of ['old', 'new']) {
      await project.evaluate(`import { randomBytes } from 'node:crypto'
        import { openClient } from 'base-kv/client'
        const client = openClient({ endpoints: ['127.0.0.1:${port + 1}'], timeoutMs: 60_000 })
        const value = () => Buffer.concat([Buffer.from('${version}'), randomBytes(4_000)])
        await Promise.all(${JSON.stringify(keys)}.map((key) => client.put(key, value())))
        await client.close()`)
      // At a start, LevelDB turns its log into a table.
      await ok('cluster stop n1')
      await ok('cluster start n1')
    }
    const marks = victims.map((key) => key.slice(-16))
    const tables = globSync(`${data}/n1/**/kv.store/data/*.ldb`).sort()
    const table = tables.findLast((path) => readFileSync(path).includes(marks[0]!))!
    const bytes = readFileSync(table)
    for (const mark of marks) bytes[bytes.indexOf(mark)]! ^= 0x80
    writeFileSync(table, bytes, { flag: 'r+' })
    // The node can have an intact copy of some blocks in memory, and then rightly returns the new value.
    let answer = 'new'
    for (const key of victims)
      if (answer.startsWith('new')) answer = (await baseKv(`get ${key} --timeout 10s`)).lines[0] ?? ''
    // The node exits, perhaps before it has answered.
    expect(answer.slice(0, 30)).toMatch(/^error (?!NOT_FOUND)/)
    const log = globSync(`${data}/n1/**/node.log`)[0]!
    await until('the node reports the corruption', () => /checksum/.test(readFileSync(log, 'utf8')))
  } finally {
    await baseKv('cluster down')
  }
}
