/** By default a dead replica is replaced after a minute, which is longer than a run waits for the cluster to heal. */
import { KvError } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import { openChannel } from '@base-kv/rpc'

const AFTER_MS = 5_000
const WITHIN_MS = 10_000
const PATH = '/store/balancer/rules?store_name=kv.store&balancer_factory_class=replica-count'

export async function hastenReplacement([address = '']: readonly string[]): Promise<void> {
  const channel = openChannel(address)
  try {
    const body = Buffer.from(JSON.stringify({ replaceDeadAfterMs: AFTER_MS }))
    const request = v1.AdminRequest.encode({ method: 'PUT', path: PATH, body }).finish()
    const answer = await channel.unary('/basekv.v1.Admin/Call', request, { deadlineMs: WITHIN_MS })
    const { status, body: problem } = v1.AdminReply.decode(answer)
    if (status >= 400) throw new KvError('InternalError', `the rule is refused: ${Buffer.from(problem).toString()}`)
  } finally {
    channel.close()
  }
}
