import { useId } from 'preact/hooks'
import type { Balancer } from '../api/types.ts'
import { Badge } from '../components/basics.tsx'
import { ruleValue } from '../format.ts'

interface RuleFieldProps {
  readonly rule: Balancer['rules'][number]
  readonly override: string | undefined
  /** What the user has typed. */
  readonly draft: string | undefined
  /** The value that the nodes report, which may also come from their configuration or the default. */
  readonly current: string
  readonly isAutomatic: boolean
  /** Why the rule is not in effect. */
  readonly inactive: string | undefined
  readonly error: string | undefined
  onInput(value: string): void
}

export function RuleField({ rule, override, draft, current, isAutomatic, inactive, error, onInput }: RuleFieldProps) {
  const id = useId()
  const value = draft ?? override ?? ''
  const isSet = override !== undefined || current !== ''
  // The nominal default of a rule that is unused until it is set would look effective.
  const hasDefault = rule.defaultText !== undefined || inactive === undefined || isSet
  const unset = override !== undefined ? 'no override' : isAutomatic ? 'automatic' : current || 'no override'
  const withUnit = ruleValue(rule.key, Number(value.trim() || unset))
  return (
    <div class="rule">
      <div>
        <label for={id}>
          <code>{rule.key}</code>
        </label>{' '}
        {override !== undefined && <Badge tone="info">override</Badge>}
        <small id={`${id}-about`}>
          {rule.about}{' '}
          {hasDefault && `Default: ${rule.defaultText ?? ruleValue(rule.key, rule.default) ?? rule.default}. `}
          {inactive && (
            <b>
              {isSet ? 'Not in effect' : 'Not set'}: {inactive}.
            </b>
          )}
        </small>
      </div>
      <div>
        <input
          id={id}
          autocomplete="off"
          placeholder={unset}
          value={value}
          aria-invalid={error !== undefined}
          aria-describedby={`${id}-${error ? 'error' : 'about'}`}
          onInput={(event) => onInput(event.currentTarget.value)}
        />
        {withUnit && <small>= {withUnit}</small>}
      </div>
      {error && (
        <p id={`${id}-error`} class="note bad" role="alert">
          {error}
        </p>
      )}
    </div>
  )
}
