import { useId } from 'preact/hooks'
import type { Balancer } from '../api/types.ts'
import { ruleValue } from '../format.ts'

interface RuleFieldProps {
  readonly rule: Balancer['rules'][number]
  readonly value: string
  /** Why the rule is not in effect. */
  readonly inactive: string | undefined
  readonly error: string | undefined
  onInput(value: string): void
}

export function RuleField({ rule, value, inactive, error, onInput }: RuleFieldProps) {
  const id = useId()
  // The nominal default of a rule that is unused until it is set would look effective.
  const hasDefault = rule.defaultText !== undefined || inactive === undefined || value !== ''
  const withUnit = value.trim() && ruleValue(rule.key, Number(value))
  return (
    <div class="rule">
      <div>
        <label for={id}>
          <code>{rule.key}</code>
        </label>
        <small id={`${id}-about`}>
          {rule.about}{' '}
          {hasDefault && `Default: ${rule.defaultText ?? ruleValue(rule.key, rule.default) ?? rule.default}. `}
          {inactive && (
            <b>
              {value === '' ? 'Not set' : 'Not in effect'}: {inactive}.
            </b>
          )}
        </small>
      </div>
      <div>
        <input
          id={id}
          autocomplete="off"
          placeholder="no override"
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
