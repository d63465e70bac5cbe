/** Where a value was set, for error messages. */
import { KvError } from '@base-kv/base'

export type Origin =
  | { readonly kind: 'file'; readonly file: string; readonly line: number; readonly column: number }
  | { readonly kind: 'environment'; readonly name: string }
  | { readonly kind: 'flag' }
  | { readonly kind: 'default' }

/** A value before validation. */
export interface Given {
  readonly key: string
  readonly value: unknown
  readonly origin: Origin
}

export function originText(origin: Origin): string {
  switch (origin.kind) {
    case 'file':
      return `${origin.file}:${origin.line}:${origin.column}: `
    case 'environment':
      return `environment ${origin.name}: `
    case 'flag':
      return 'command line: '
    case 'default':
      return ''
  }
}

/** Formats a configuration error as position and problem. The hint gives the remedy. */
export function configError(origin: Origin, message: string, hint: string): KvError {
  return new KvError('BadConfig', originText(origin) + message, { hint })
}

/** Formats a value for an error message: on one line, truncated, and hidden if it is secret. */
export function givenText(value: unknown, secret = false): string {
  if (secret) return 'not shown here'
  if (value === null || value === undefined) return 'empty'
  const text = JSON.stringify(value) ?? `a ${typeof value}`
  return text.length > 80 ? `${text.slice(0, 77)}...` : text
}
