/** A persistent subscriber on one broker, and a publisher on another. */
import { inboxCalls } from '@base-kv/state-client'
import { sleep } from '@base-kv/sim/stores'
import { type FailingBroker, startCluster, type TestClient } from './failing-brokers.ts'

export const numbers = (count: number, from = 0): string[] =>
  Array.from({ length: count }, (_, at) => String(from + at))
export const reads = ({ calls }: FailingBroker): number =>
  calls.filter(({ write, kind }) => !write && kind === inboxCalls.fetch.kind).length

interface Site extends Record<'one' | 'two', FailingBroker>, Record<'client' | 'source', TestClient> {
  readonly cluster: Awaited<ReturnType<typeof startCluster>>
}

export async function start(options = {}, ignores: string[] = [], qos = 1): Promise<Site> {
  const cluster = await startCluster()
  const [one, two] = await cluster.brokers(options)
  const client = await (await two.connect('c', {}, ignores)).subscribe('a/b', qos)
  const source = await one.connect('source')
  await sleep(100)
  return { cluster, one, two, client, source }
}
