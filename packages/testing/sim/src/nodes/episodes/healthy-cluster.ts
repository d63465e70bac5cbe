/** Checks that the tools do not refuse a cluster that has healed. */
import type { HealthProblem } from '@base-kv/health'
import { must } from '../../checkers/violation.ts'
import type { Episode, EpisodeDeps } from './episode.ts'

const ACCEPTED_WITHIN_MS = 30_000
const POLL_MS = 500
/** Healing neither sets the clocks nor adds machines. */
const REMAINING: ReadonlySet<HealthProblem['code']> = new Set(['ClockSkew', 'SharedMachine'])

export const checkHealthy: Episode = async (deps) => {
  const { rig } = deps
  const { heap } = rig.world
  for (const endMs = heap.now + ACCEPTED_WITHIN_MS; ; await rig.wait(POLL_MS)) {
    const refusal = await refusalOf(deps)
    if (refusal === null) return
    must('a healthy cluster is accepted', heap.now < endMs, () => refusal)
  }
}

async function refusalOf({ rig, tools }: EpisodeDeps): Promise<string | null> {
  const health = await tools.status()
  if (!health) return 'status gets no answer'
  const problem = health.problems.find(({ code, severity }) => severity !== 'info' && !REMAINING.has(code))
  // Only a cluster that the operator has shrunk may need this.
  const hasShrunk = problem?.cause === 'tooFewNodes' || problem?.cause === 'tooFewMachines'
  if (hasShrunk && rig.machines.length < rig.world.machines.length) await tools.acceptSize()
  if (problem) return `status: ${problem.message}`
  if (rig.machines.length < 3) return null
  const node = rig.prng.pick(rig.machines)
  const coordinator = rig.anyUp()
  const refusal = await tools.request('drain', [node], coordinator)
  const [reason = null] = refusal ? [refusal.message] : (await tools.canStop([node], coordinator)).reasons
  await tools.request('undrain', [node], coordinator)
  return reason
}
