import { useId } from 'preact/hooks'
import type { Balancer } from '../api/types.ts'

interface RuleFieldProps {
  readonly rule: Balancer['rules'][number]
  readonly value: string
  readonly error: string | undefined
  onInput(value: string): void
}

export function RuleField({ rule, value, error, onInput }: RuleFieldProps) {
  const id = useId()
  return (
    <div class="rule">
      <div>
        <label for={id}>
          <code>{rule.key}</code>
        </label>
        <small id={`${id}-about`}>
          {rule.about} Default: {rule.default}.
        </small>
      </div>
      <input
        id={id}
        autocomplete="off"
        placeholder="no override"
        value={value}
        aria-invalid={error !== undefined}
        aria-describedby={`${id}-${error ? 'error' : 'about'}`}
        onInput={(event) => onInput(event.currentTarget.value)}
      />
      {error && (
        <p id={`${id}-error`} class="note bad" role="alert">
          {error}
        </p>
      )}
    </div>
  )
}
