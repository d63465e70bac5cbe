import { useState } from 'preact/hooks'
import { useAction, usePoll } from '../api/hooks.ts'
import { ApiError, READ_TIMEOUT_MS, request, storePath } from '../api/request.ts'
import type { Balancer, BalancerState, Projection } from '../api/types.ts'
import { useCluster } from '../cluster.ts'
import { Badge, ErrorNote, Form } from '../components/basics.tsx'
import { Confirm } from '../components/confirm.tsx'
import { setParams } from '../route.ts'
import { useUnsavedEdit } from '../unsaved-edits.ts'
import { ProjectionResult, whatIf } from './projection.tsx'
import { RuleField } from './rule-field.tsx'

interface Change {
  readonly operation: 'enable' | 'disable' | 'rules'
  readonly rules: Readonly<Record<string, string | null>>
}

type Overrides = Readonly<Record<string, number | readonly string[]>>

const titles = { enable: 'Enable', disable: 'Disable', rules: 'Change the rules of' }

export function BalancerSettings({ balancer, isOpen }: { balancer: Balancer; isOpen: boolean }) {
  const { className, shortName, listRules: lists = [] } = balancer
  const fields = [...balancer.rules, ...lists.map((rule) => ({ ...rule, default: 0, defaultText: 'none' }))]
  const { service } = useCluster()
  const path = (route: string) => storePath(service, route, { balancer_factory_class: className })
  const { data } = usePoll<Record<string, Record<string, BalancerState>>>(`${path('balancer')}&details`, 1_500)
  const [changes] = useState(() => new EventTarget())
  const { data: overrides } = usePoll<Overrides | undefined>(path('balancer/rules'), 1_500, {
    read: async () => (isOpen ? readOverrides(path('balancer/rules')) : undefined),
    refreshOn: String(isOpen),
    changes,
  })
  const states = Object.values(data?.[className] ?? {})
  const enabled = states.filter(({ disable }) => !disable).length
  const suspended = states.find((state) => state.suspended)?.suspended
  const winners = new Set(states.flatMap(({ conflicts = [] }) => conflicts.map(({ winnerName }) => winnerName)))
  const current = (key: string) => {
    const values = states.flatMap(
      ({ loadRules, listRules, inactiveRules }) =>
        loadRules[key] ?? listRules?.[key]?.join() ?? inactiveRules?.[key]?.value ?? [],
    )
    return [...new Set(values)].join(' / ')
  }
  const isAutomatic = (key: string) => states.some(({ automaticRules }) => automaticRules?.includes(key))
  const whyInactive = (key: string) => states.map(({ inactiveRules }) => inactiveRules?.[key]?.reason).find(Boolean)

  // Only edited rules are sent: setting some rules, even to their default, changes how a balancer decides.
  const [drafts, setDrafts] = useState<ReadonlyMap<string, string>>(new Map())
  useUnsavedEdit(drafts.size > 0)
  const [preview, setPreview] = useState<Change & { result: Projection | ApiError }>()
  const { run, isBusy, error, clearError } = useAction()
  const edit = (next: ReadonlyMap<string, string>) => {
    setDrafts(next)
    clearError()
  }
  const simulate = (operation: Change['operation']) =>
    run(async () => {
      const rules = operation === 'rules' ? changesOf(drafts) : {}
      const scenario = operation === 'rules' ? { rules: { [className]: rules } } : { [operation]: [className] }
      const result = await whatIf(service, scenario).catch((failure: ApiError) => {
        // An operator must be able to stop a balancer even if the node is too busy to simulate that.
        if (failure.status < 500) throw failure
        return failure
      })
      setPreview({ operation, rules, result })
    })
  const apply = async ({ operation, rules }: Change) => {
    await request('PUT', path(`balancer/${operation}`), { body: rules })
    changes.dispatchEvent(new Event('change'))
    if (operation === 'rules') edit(new Map())
  }
  const toggle = enabled > 0 ? 'disable' : 'enable'
  return (
    <div class="balancer stack" role="group" aria-label={shortName}>
      <div class="row">
        <h3 class="grow" title={className}>
          {shortName}
        </h3>
        {suspended && <Badge tone="bad">suspended</Badge>}
        {winners.size > 0 && <Badge tone="info">yields to {[...winners].join(', ')}</Badge>}
        {data && enabled === 0 && <Badge tone="muted">disabled</Badge>}
        {enabled > 0 && (
          <Badge tone="info">enabled{enabled < states.length && ` on ${enabled} of ${states.length} nodes`}</Badge>
        )}
        <div class="row">
          <button
            disabled={fields.length === 0}
            aria-expanded={isOpen}
            onClick={() => setParams({ balancer: isOpen ? '' : shortName })}
          >
            Rules
          </button>
          <button disabled={!data} aria-disabled={isBusy} onClick={() => simulate(toggle)}>
            {titles[toggle]}…
          </button>
        </div>
      </div>
      {suspended && <p class="note bad">{suspended}</p>}
      {isOpen && data && overrides && fields.length > 0 && (
        <Form onSubmit={() => simulate('rules')}>
          {fields.map((rule) => (
            <RuleField
              key={rule.key}
              rule={rule}
              override={overrides[rule.key]?.toString()}
              draft={drafts.get(rule.key)}
              current={current(rule.key)}
              isAutomatic={isAutomatic(rule.key)}
              inactive={whyInactive(rule.key)}
              error={error?.fields.get(rule.key)}
              onInput={(value) => edit(new Map(drafts).set(rule.key, value))}
            />
          ))}
          <div class="row">
            <small class="grow">
              A field holds the rule’s override, such as 32MiB or 10m. Clear it to remove that.
            </small>
            <button type="button" disabled={drafts.size === 0} onClick={() => edit(new Map())}>
              Discard
            </button>
            <button class="primary" disabled={drafts.size === 0} aria-disabled={isBusy}>
              {isBusy ? 'Simulating…' : 'Preview…'}
            </button>
          </div>
        </Form>
      )}
      {!fields.some(({ key }) => isOpen && error?.fields.has(key)) && <ErrorNote error={error} />}
      {preview && (
        <Confirm
          title={`${titles[preview.operation]} ${shortName} in ${service}`}
          verb={preview.result instanceof ApiError ? 'Apply without a preview' : 'Apply'}
          action={() => apply(preview)}
          onClose={() => setPreview(undefined)}
        >
          {Object.entries(preview.rules).map(([key, value]) => (
            <p key={key}>
              <code>{key}</code>: {isAutomatic(key) ? 'automatic' : current(key) || 'default'} →{' '}
              <b>{value ?? 'no override'}</b>
            </p>
          ))}
          {preview.result instanceof ApiError ? (
            <ErrorNote error={preview.result} />
          ) : (
            <ProjectionResult projection={preview.result} />
          )}
        </Confirm>
      )}
    </div>
  )
}

/** The server parses the units and checks the values. */
const changesOf = (drafts: ReadonlyMap<string, string>): Change['rules'] =>
  Object.fromEntries([...drafts].map(([key, text]) => [key, text.trim() || null]))

const readOverrides = (path: string): Promise<Overrides> =>
  request<Overrides>('GET', path, { timeoutMs: READ_TIMEOUT_MS }).catch((error: ApiError) => {
    if (error.status !== 404) throw error
    return {}
  })
