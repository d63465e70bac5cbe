/** Inspects and controls the balancers of the whole cluster. */
import { Type } from '@sinclair/typebox'
import { KvError, nearest } from '@base-kv/base'
import type { BalancerState, Change, Changed, NamedBalancer } from '@base-kv/control'
import { coerceRules } from '@base-kv/runtime/internal'
import type { AdminNode } from './admin-node.ts'
import { DEFAULT_STORE, endpoint, isOn } from './endpoint.ts'
import { landscapeOf } from './landscape-endpoints.ts'
import { HttpError } from './problem.ts'
import { listOf, mapOf, named, record, text } from './schema.ts'
import { FieldError } from './validation.ts'

const rules = named('Rules', mapOf(Type.Number(), 'Values by rule name'))
const names = listOf(text('A name, such as that of a zone'))
export const ruleOverrides = mapOf(
  Type.Union([Type.Number(), Type.String(), names, Type.Null()]),
  'Values by rule name: a number, a string with a unit such as "64MiB" or "10m", or a list of names; null removes an override',
)
const nothing = named('Accepted', Type.Object({}, { description: 'Empty. The change reaches every store by gossip.' }))
const stateSchema = named(
  'BalancerState',
  record(
    { disable: Type.Boolean(), loadRules: rules, hlc: text('HLC timestamp of the last report, in decimal') },
    {
      suspended: text('Why a custom balancer is suspended'),
      inactiveRules: mapOf(
        record({ reason: text('Why it does not apply') }, { value: Type.Number({ description: 'The unused value' }) }),
        'With `details`: the rules that are not in effect, by name',
      ),
      automaticRules: listOf(text('With `details`: a rule that is not set, and whose automatic behaviour applies')),
      listRules: mapOf(names, 'With `details`: the rules whose values are lists, unless they are empty'),
      conflicts: listOf(
        record({
          winner: text('Class name of the balancer that takes precedence'),
          winnerName: text('Its short name'),
          aspect: text('What the suppressed moves change: leader, replicas or boundary'),
        }),
      ),
    },
  ),
)
const which = ['store_name', 'balancer_factory_class'] as const

export const balancerEndpoints = [
  endpoint({
    method: 'GET',
    path: '/store/balancers',
    operationId: 'listBalancers',
    about: 'List the available balancers, highest priority first, and their rules.',
    takes: ['store_name'],
    answers: listOf(
      named(
        'Balancer',
        record(
          {
            className: text('Factory class name'),
            shortName: text('Short name, accepted in place of the class name'),
            aliases: listOf(text('Another accepted name')),
            enabledByDefault: Type.Boolean(),
            rules: listOf(
              named(
                'RuleDefinition',
                record(
                  {
                    key: text('Rule name'),
                    default: Type.Number(),
                    allowed: text('Allowed values'),
                    about: text('Description'),
                  },
                  {
                    defaultText: text('Present if the default is computed; `default` is then only one of its values'),
                    automatic: text('What the balancer does until the rule is set, even to its default'),
                  },
                ),
              ),
            ),
          },
          {
            custom: Type.Boolean({ description: 'Present for a third-party balancer' }),
            listRules: listOf(
              record({
                key: text('Name of a rule whose value is a list, which is empty by default'),
                allowed: text('Allowed values'),
                about: text('Description'),
              }),
            ),
          },
        ),
      ),
    ),
    handle: (node, { store_name = DEFAULT_STORE }) =>
      balancersOf(node, store_name).map(
        ({ className, shortName, aliases, isEnabledByDefault, isCustom, rules: specs, listRules }) => ({
          className,
          shortName,
          aliases,
          enabledByDefault: isEnabledByDefault,
          ...(isCustom && { custom: true }),
          ...(listRules && { listRules: listRules.map(({ key, allowed, about }) => ({ key, allowed, about })) }),
          rules: specs.map(({ key, initial, initialText, automatic, allowed, about }) => ({
            key,
            default: initial,
            ...(initialText && { defaultText: initialText }),
            ...(automatic && { automatic }),
            allowed,
            about,
          })),
        }),
      ),
  }),

  endpoint({
    method: 'GET',
    path: '/store/balancer',
    operationId: 'getBalancerState',
    about: 'Get the state of a balancer on each store.',
    needs: which,
    takes: ['details'],
    answers: mapOf(mapOf(stateSchema, 'By store ID'), 'By class name'),
    handle: (node, given) => {
      const { store, className, shortName } = balancerOf(node, given)
      const name = given.balancer_factory_class
      const states = [...(node.balancerControl().states(store).get(className) ?? [])]
      const shown = states
        .sort(([a], [b]) => (a < b ? -1 : 1))
        .map(([id, state]) => [id, stateJson(state, isOn(given.details))])
      // A caller that used an alias expects it as the key.
      return { [name === shortName ? className : name]: Object.fromEntries(shown) }
    },
  }),

  endpoint({
    method: 'PUT',
    path: '/store/balancer/enable',
    operationId: 'enableBalancer',
    about: 'Enable a balancer on every store.',
    needs: which,
    answers: nothing,
    handle: (node, given) => change(node, balancerOf(node, given), { disable: false }),
  }),

  endpoint({
    method: 'PUT',
    path: '/store/balancer/disable',
    operationId: 'disableBalancer',
    about: 'Disable a balancer on every store. A command in progress runs to completion.',
    needs: which,
    answers: nothing,
    handle: (node, given) => change(node, balancerOf(node, given), { disable: true }),
  }),

  endpoint({
    method: 'GET',
    path: '/store/balancer/rules',
    operationId: 'getBalancerRules',
    about: 'Get the rule overrides of a balancer. Returns 404 if there are none.',
    needs: which,
    answers: mapOf(Type.Union([Type.Number(), names]), 'Values by rule name'),
    handle: (node, given) => {
      const { store, className } = balancerOf(node, given)
      const chosen = Object.entries(node.balancerControl().override(store, className)?.rules ?? {})
      // Sorted, because nodes receive overrides in different orders.
      if (chosen.length > 0) return Object.fromEntries(chosen.sort(([a], [b]) => (a < b ? -1 : 1)))
      throw new KvError('NotFound', `No rules override is set: ${className}`, {
        hint: '`base-kv balancer list` shows the effective rules',
      })
    },
  }),

  endpoint({
    method: 'PUT',
    path: '/store/balancer/rules',
    operationId: 'setBalancerRules',
    about: 'Override balancer rules. Other rules are unchanged; null removes an override.',
    needs: which,
    body: named('RuleOverrides', ruleOverrides),
    attachValidation: true,
    answers: nothing,
    handle: (node, given, body, bodyError) => {
      const balancer = balancerOf(node, given)
      // An invalid value is left to the balancer, whose 422 names the values that the rule allows.
      if (bodyError && !(bodyError instanceof FieldError)) throw bodyError
      return change(node, balancer, { rules: coerceRules(body) })
    },
  }),

  endpoint({
    method: 'DELETE',
    path: '/store/balancer/rules',
    operationId: 'resetBalancerRules',
    about: 'Remove all rule overrides of a balancer.',
    needs: which,
    answers: nothing,
    handle: (node, given) => change(node, balancerOf(node, given), { reset: true }),
  }),
]

/** Without `details`, a state has the fields that Apache BifroMQ's clients expect. */
function stateJson(
  { inactiveRules, automaticRules, listRules, conflicts, hlc, ...state }: BalancerState,
  details: boolean,
): object {
  const plain = { ...state, hlc: String(hlc) }
  if (!details) return plain
  const reason = state.disable
    ? 'the balancer is disabled'
    : state.suspended !== undefined && 'the balancer is suspended'
  const paused = reason ? Object.entries(state.loadRules).map(([key, value]) => [key, { value, reason }]) : []
  return {
    ...plain,
    inactiveRules: { ...inactiveRules, ...Object.fromEntries(paused) },
    ...(automaticRules && { automaticRules }),
    ...(listRules && { listRules }),
    conflicts: conflicts ?? [],
  }
}

/** @throws KvError NotFound */
function balancersOf(node: AdminNode, store: string): readonly NamedBalancer[] {
  landscapeOf(node, store)
  return node.balancerControl().balancers(store)
}

interface Meant extends NamedBalancer {
  readonly store: string
}

/** @throws KvError NotFound */
export function balancerOf(node: AdminNode, given: Readonly<Record<(typeof which)[number], string>>): Meant {
  const { store_name: store, balancer_factory_class: name } = given
  const all = balancersOf(node, store)
  const byName = new Map(
    all.flatMap((one) => [one.className, one.shortName, ...one.aliases].map((text) => [text, one])),
  )
  const found = byName.get(name)
  if (found) return { ...found, store }
  // Apache BifroMQ's manual names a balancer without its package and without "Factory".
  const bare = (text: string): string => text.replaceAll(/^.*\.|Factory$/g, '')
  const byBareName = new Map([...byName].map(([text, { shortName }]) => [bare(text), shortName]))
  const meant = nearest(name, byName.keys()) ?? byBareName.get(nearest(bare(name), byBareName.keys()) ?? '')
  throw new KvError('NotFound', `Balancer not found: ${name}`, {
    hint: meant ? `did you mean ${meant}?` : `known balancers: ${all.map(({ shortName }) => shortName).join(', ')}`,
  })
}

/** @throws KvError unless it is accepted */
async function change(node: AdminNode, { store, className }: Meant, wanted: Change): Promise<object> {
  const changed = await node.balancerControl().change(store, className, wanted)
  switch (changed.kind) {
    case 'accepted':
      return {}
    case 'unknownBalancer':
      throw new KvError('NotFound', `Balancer not found: ${className}`)
    case 'refused':
      throw invalidRules(changed.problems)
    case 'overtaken':
      throw new HttpError(409, 'BadVersion', 'a newer concurrent change superseded this one', {
        hint: 'check the current state before retrying',
      })
    case 'notSpread':
      throw new KvError('OutcomeUnknown', 'no other node acknowledged the change in time', {
        hint: 'the change is in effect on this node and may reach the others; check the current state or retry',
      })
  }
}

export function invalidRules(problems: Extract<Changed, { kind: 'refused' }>['problems']): HttpError {
  const errors = problems.map(({ key, given, allowed }) => ({
    field: key,
    detail: `${key} is ${given}; expected ${allowed}`,
  }))
  const meant = problems.find((problem) => problem.meant)?.meant
  return new HttpError(422, 'BadRequest', errors.map(({ detail }) => detail).join('. '), {
    errors,
    hint: `nothing was changed; ${meant ? `did you mean ${meant}?` : '`base-kv balancer list` shows the rules'}`,
  })
}
