/** One setting of a node or broker: what it is called, what it may be, and what it does. */
import type { GivenBalancer, GivenPlugin } from './node-config.ts'

export const NODE_PAGE = 'docs/configuration.md'

export type KnobType =
  | { readonly kind: 'text'; readonly pattern: RegExp; readonly allowed: string }
  | { readonly kind: 'choice'; readonly of: readonly string[] }
  | { readonly kind: 'boolean' }
  | { readonly kind: 'integer'; readonly min: number; readonly max: number }
  /** A number, or a text such as `4 MiB`. */
  | { readonly kind: 'bytes'; readonly min: number; readonly max: number }
  /** `host:port`; the unspecified addresses (0.0.0.0, [::]) only where `unspecified` says so. */
  | { readonly kind: 'address'; readonly unspecified: boolean }
  | { readonly kind: 'addresses' }
  | { readonly kind: 'list'; readonly pattern: RegExp; readonly allowed: string }
  | { readonly kind: 'stores' }
  /** Names, each with a text. */
  | { readonly kind: 'texts' }
  /** Their names are not checked yet. */
  | { readonly kind: 'balancers' }
  | { readonly kind: 'plugins' }
  /** Made absolute: from the file's folder, or from the working folder when it comes from elsewhere. */
  | { readonly kind: 'path' }

export type KnobValue =
  | string
  | number
  | boolean
  | readonly string[]
  | Readonly<Record<string, string>>
  | readonly GivenBalancer[]
  | readonly GivenPlugin[]

export interface Knob {
  /** Dotted path in the file. */
  readonly key: string
  readonly type: KnobType
  /** `null`: none, and it may stay so. */
  readonly default: KnobValue | null
  /** The start is refused without it. */
  readonly required?: true
  /** In place of the default, where it depends on other keys. */
  readonly defaultText?: string
  /** One sentence. */
  readonly about: string
  /** Formula, and what more and less of it cost. */
  readonly tradeOff?: string
  /** Other paths that set the same. */
  readonly aliases?: readonly string[]
  /** Never shown in an error. */
  readonly secret?: boolean
}
