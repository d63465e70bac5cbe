/** cluster accept-size, and the warning of the commands that leave a cluster with fewer voters. */
import { KvError, toKvError } from '@base-kv/base/internal'
import { tooFewNodesHint } from '@base-kv/health/internal'
import type { AdminResponses } from '@base-kv/http/internal'
import { callAdmin } from '../call-admin.ts'
import { chooseCoordinator, healthAt, withRepeatHint } from '../choose-coordinator.ts'
import type { ClientFlags } from '../client-options.ts'
import { parseFormat, print } from '../output/print.ts'
import { printWarning } from '../output/print-warning.ts'

export async function acceptSize(flags: ClientFlags): Promise<void> {
  const format = parseFormat(flags.output)
  const call = { method: 'PUT', path: '/cluster/accept-size' } as const
  const answer = await callAdmin<AdminResponses['PUT /cluster/accept-size']>(
    await chooseCoordinator(flags),
    call,
  ).catch((thrown: unknown) => {
    if (toKvError(thrown).code !== 'NotFound') throw withRepeatHint(thrown)
    throw new KvError('Unimplemented', 'the contacted node runs a release without this command', {
      hint: 'upgrade every node first',
    })
  })
  const lines = answer.accepted.map(
    ({ service, nodes }) => `${service} counts as healthy on ${nodes.join(', ')}, until a node is added\n`,
  )
  await print(format, {
    json: answer,
    table: () => lines.join('') || 'no service lacks nodes: nothing was changed\n',
    raw: () => answer.accepted.map(({ service }) => `${service}\n`).join(''),
  })
}

export async function warnOfTooFewNodes(coordinator: Partial<ClientFlags>): Promise<void> {
  const { services = [], nodes = [] } = (await healthAt(coordinator)) ?? {}
  const short = services.flatMap(({ name, lacksNodes }) => (lacksNodes ? name : []))
  if (short.length === 0) return
  printWarning(
    `${short.join(', ')} will tolerate fewer failures than votersPerRange requires: ${tooFewNodesHint(nodes)}`,
  )
}
