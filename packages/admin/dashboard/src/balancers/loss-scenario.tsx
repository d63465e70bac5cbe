import { useEffect, useState } from 'preact/hooks'
import { useAction } from '../api/hooks.ts'
import type { Projection } from '../api/types.ts'
import { useCluster } from '../cluster.ts'
import { Empty, ErrorNote, Panel, Select } from '../components/basics.tsx'
import { time } from '../format.ts'
import { setParams } from '../route.ts'
import { ProjectionResult, whatIf } from './projection.tsx'

/** @param lose `node:NAME`, `machine:NAME`, `zone:NAME` or empty */
export function LossScenario({ lose }: { lose: string }) {
  const live = useCluster().nodes.filter(({ up }) => up)
  const zones = live.flatMap(({ zone }) => (zone === null ? [] : `zone:${zone}`))
  const machines = live.flatMap(({ machine }) => (machine ? `machine:${machine}` : []))
  const choices = new Set(['', ...zones, ...machines, ...live.map(({ name }) => `node:${name}`), lose])
  const options = [...choices].map((choice) => [choice, choice.replace(':', ' ') || 'choose…'] as const)
  return (
    <Panel
      title="What if"
      aside={<Select label="Lose" value={lose} options={options} onChange={(value) => setParams({ lose: value })} />}
    >
      {lose ? (
        <Simulation key={lose} lose={lose} />
      ) : (
        <Empty>Choose a node, machine or zone to simulate its permanent loss. Nothing is changed.</Empty>
      )}
    </Panel>
  )
}

function Simulation({ lose }: { lose: string }) {
  const { service } = useCluster()
  const [result, setResult] = useState<{ projection: Projection; atMs: number }>()
  const { run, isBusy, error } = useAction()
  const field = lose.startsWith('zone:') ? 'loseZones' : lose.startsWith('machine:') ? 'loseMachines' : 'loseNodes'
  const scenario = { [field]: [lose.slice(lose.indexOf(':') + 1)] }
  const simulate = () => run(async () => setResult({ projection: await whatIf(service, scenario), atMs: Date.now() }))
  useEffect(simulate, [])
  return (
    <>
      <ErrorNote error={error} />
      {result && <ProjectionResult projection={result.projection} />}
      <div class="row">
        <small class="grow">{isBusy ? 'Simulating…' : result && `Simulated at ${time(result.atMs)}`}</small>
        <button aria-disabled={isBusy} onClick={simulate}>
          Run again
        </button>
      </div>
    </>
  )
}
