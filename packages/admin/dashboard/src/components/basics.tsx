import type { ComponentChildren } from 'preact'
import { useId } from 'preact/hooks'
import type { Polled } from '../api/hooks.ts'
import type { ApiError } from '../api/request.ts'
import { keyLabel, revealControls } from '../keys.ts'

export interface Parent {
  readonly children: ComponentChildren
}

export const symbols = { good: '✓', warn: '▲', bad: '✕', info: '●', muted: '○' }
export type Tone = keyof typeof symbols

export const Badge = ({ tone, children }: Parent & { tone: Tone }) => (
  <span class={`badge ${tone}`}>
    <span aria-hidden="true">{symbols[tone]}</span>
    <span>{children}</span>
  </span>
)

export const Panel = ({ title, aside, children }: Parent & { title: string; aside?: ComponentChildren }) => (
  <section class="panel" aria-label={title}>
    <header>
      <h2>{title}</h2>
      {aside}
    </header>
    {children}
  </section>
)

export const Empty = ({ children }: Parent) => <p class="empty">{children}</p>

/** Server messages put commands in backticks. */
export const Hint = ({ text }: { text: string }) => (
  <small>{text.split('`').map((part, index) => (index % 2 ? <code key={index}>{part}</code> : part))}</small>
)

export const ErrorNote = ({ error }: { error: ApiError | undefined }) =>
  error ? (
    <p class="note bad" role="alert">
      <b>Error:</b> {revealControls(error.message)}
      <Hint text={error.hint} />
    </p>
  ) : null

/** Keeps showing the last answer after an error. */
export function Loaded<T>({
  polled: { data, error },
  children,
}: {
  polled: Polled<T>
  children: (data: T) => ComponentChildren
}) {
  if (data === undefined) return error ? <ErrorNote error={error} /> : <Empty>Loading…</Empty>
  return (
    <>
      {error && (
        <p class="note warn outdated">
          Not updating: {error.message}
          <Hint text={error.hint} />
        </p>
      )}
      {children(data)}
    </>
  )
}

export const Key = ({
  value,
  open = 'start',
  charsMax = 30,
}: {
  value: string | null | undefined
  open?: 'start' | 'end'
  charsMax?: number
}) =>
  value ? (
    <code class="key" title={revealControls(value)}>
      {keyLabel(value, charsMax)}
    </code>
  ) : (
    <i>({open})</i>
  )

interface SelectProps {
  readonly label: string
  readonly value: string
  readonly options: readonly (readonly [value: string, label: string])[]
  onChange(value: string): void
}

export function Select({ label, value, options, onChange }: SelectProps) {
  const id = useId()
  return (
    <span class="select">
      <label for={id}>{label}</label>
      <select id={id} value={value} onChange={(event) => onChange(event.currentTarget.value)}>
        {options.map(([option, text]) => (
          <option key={option} value={option}>
            {text}
          </option>
        ))}
      </select>
    </span>
  )
}

export const Form = ({ onSubmit, children }: Parent & { onSubmit(): void }) => (
  <form
    onSubmit={(event) => {
      event.preventDefault()
      onSubmit()
    }}
  >
    {children}
  </form>
)
