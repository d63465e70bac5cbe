/** cluster accept-size, and the warning of the commands that leave a cluster with fewer voters or machines. */
import { isRemoved, shortageHint } from '@base-kv/health'
import type { AdminResponses } from '@base-kv/http'
import { callAdmin } from '../call-admin.ts'
import { chooseCoordinator, healthAt, withRepeatHint } from '../choose-coordinator.ts'
import { type ClientFlags } from '../client-options.ts'
import { parseFormat, print } from '../output/print.ts'
import { printWarning } from '../output/print-warning.ts'

export async function acceptSize(flags: ClientFlags): Promise<void> {
  const format = parseFormat(flags.output)
  const call = { method: 'PUT', path: '/cluster/accept-size' } as const
  const coordinator = await chooseCoordinator(flags)
  const answer = await callAdmin<AdminResponses['PUT /cluster/accept-size']>(coordinator, call).catch(
    (thrown: unknown) => {
      throw withRepeatHint(thrown)
    },
  )
  const lines = answer.accepted.map(({ service, nodes, changed }) =>
    changed
      ? `${service} counts as healthy on ${nodes.join(', ')}, until a node is added\n`
      : `the size of ${service} is already accepted on ${nodes.join(', ')}: nothing was changed\n`,
  )
  await print(format, {
    json: answer,
    table: () => lines.join('') || 'there is no smaller size to accept: nothing was changed\n',
    raw: () => answer.accepted.map(({ service }) => `${service}\n`).join(''),
  })
  await warnOfDeadNodes(coordinator)
}

async function warnOfDeadNodes(coordinator: ClientFlags): Promise<void> {
  const { nodes = [], problems = [] } = (await healthAt(coordinator)) ?? {}
  const dead = nodes.flatMap(({ name, state, lifecycle, replicas }) =>
    state === 'down' && replicas > 0 && !isRemoved(lifecycle) ? name : [],
  )
  if (dead.length === 0) return
  // A decommission needs a quorum. The hint of a range without one leads to a recovery.
  const outage = problems.find(({ code, cause }) => (code === 'RangeUnavailable' || code === 'KeysUnserved') && !cause)
  const step =
    outage?.hint ?? `start them, or run \`base-kv node decommission ${dead.join(' ')}\` and repeat this command`
  printWarning(`this does not cover unreachable nodes that still have replicas: ${dead.join(', ')}; ${step}`)
}

export async function warnOfTooFewNodes(coordinator: Partial<ClientFlags>): Promise<void> {
  const { services = [], nodes = [] } = (await healthAt(coordinator)) ?? {}
  const short = services.flatMap(({ name, lacksNodes, lacksMachines }) => (lacksNodes || lacksMachines ? name : []))
  if (short.length === 0) return
  const unit = services.some(({ lacksNodes }) => lacksNodes) ? 'nodes' : 'machines'
  printWarning(
    `${short.join(', ')} will tolerate fewer failures than votersPerRange requires: ${shortageHint(unit, nodes)}`,
  )
}
