/** Steps and summaries for the conformance tests. */
import { setTimeout as sleep } from 'node:timers/promises'
import type { TestClient } from './test-client.ts'

/** Simulated time in which a broker finishes whatever it has begun. */
export const settle = () => sleep(200)

export async function exchange(client: TestClient, ...packets: Buffer[]): Promise<TestClient> {
  client.socket.write(Buffer.concat(packets))
  await settle()
  return client
}

export async function send(client: TestClient, ...packets: object[]): Promise<TestClient> {
  client.send(...packets)
  await settle()
  return client
}

/** What the client has received, with return codes and reason codes other than 0, and whether it is still connected. */
export const outcome = ({ received, socket }: TestClient): string =>
  [
    ...received.map(({ cmd, returnCode, reasonCode }) =>
      returnCode !== undefined ? `${cmd} ${returnCode}` : reasonCode ? `${cmd} 0x${reasonCode.toString(16)}` : cmd,
    ),
    socket.destroyed ? 'closed' : 'open',
  ].join(', ')

export const messages = (client: TestClient): string[] =>
  client
    .all('publish')
    .map(
      ({ topic, payload, qos, retain, dup }) =>
        `${topic}=${payload} q${qos}${retain ? ' retain' : ''}${dup ? ' dup' : ''}`,
    )

export const subscribeAll = (...pairs: [string, number][]) => ({
  cmd: 'subscribe',
  subscriptions: pairs.map(([topic, qos]) => ({ topic, qos })),
})
export const unsubscribe = (...unsubscriptions: string[]) => ({ cmd: 'unsubscribe', unsubscriptions })
