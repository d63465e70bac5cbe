/** cluster accept-size, and the warning of the commands that leave a cluster with fewer voters or machines. */
import { KvError, toKvError } from '@base-kv/base'
import { isRemoved, shortageHint } from '@base-kv/health'
import type { AdminResponses } from '@base-kv/http'
import { supportedLevelOf } from '@base-kv/landscape'
import { callAdmin } from '../call-admin.ts'
import { chooseCoordinator, healthAt, withRepeatHint } from '../choose-coordinator.ts'
import { type ClientFlags, describeRanges } from '../client-options.ts'
import { parseFormat, print } from '../output/print.ts'
import { printWarning } from '../output/print-warning.ts'

/** The first release that knows accepted sizes, 0.7.0, is also the first that supports this feature level. */
const ACCEPTING_LEVEL = 5

export async function acceptSize(flags: ClientFlags): Promise<void> {
  const format = parseFormat(flags.output)
  const call = { method: 'PUT', path: '/cluster/accept-size' } as const
  const coordinator = await chooseCoordinator(flags)
  const answer = await callAdmin<AdminResponses['PUT /cluster/accept-size']>(coordinator, call).catch(
    (thrown: unknown) => {
      if (toKvError(thrown).code !== 'NotFound') throw withRepeatHint(thrown)
      throw new KvError('Unimplemented', 'the contacted node runs a release without this command', {
        hint: 'upgrade every node first',
      })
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
  await warnOfOldNodes(
    coordinator,
    answer.accepted.map(({ service }) => service),
  )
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

async function warnOfOldNodes(coordinator: ClientFlags, services: readonly string[]): Promise<void> {
  const descriptions = await Promise.all(services.map((service) => describeRanges(coordinator, service, [])))
  const stores = descriptions.flatMap((description) => description?.nodes ?? []).flatMap(({ store }) => store ?? [])
  const old = new Set(stores.flatMap((store) => (supportedLevelOf(store) < ACCEPTING_LEVEL ? (store.node ?? []) : [])))
  if (old.size === 0) return
  printWarning(
    `these nodes run a release that ignores the accepted size: ${[...old].sort().join(', ')}; \`base-kv status\` can stay degraded until you upgrade them`,
  )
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
