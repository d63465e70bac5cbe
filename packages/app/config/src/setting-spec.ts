/** The definition of one setting of a node or broker: its key, type, default and documentation. */
import type { Given, Origin } from './origin.ts'

export const NODE_PAGE = 'docs/configuration.md'

export type SettingType =
  | { readonly kind: 'text'; readonly pattern: RegExp; readonly allowed: string }
  | { readonly kind: 'choice'; readonly of: readonly string[] }
  | { readonly kind: 'boolean' }
  | { readonly kind: 'integer'; readonly min: number; readonly max: number; readonly orWord?: string }
  /** A number, or a string such as `4 MiB`. */
  | { readonly kind: 'bytes'; readonly min: number; readonly max: number }
  /** `host:port`. Wildcard addresses (0.0.0.0, [::]) are accepted only if `unspecified` is true. */
  | { readonly kind: 'address'; readonly unspecified: boolean }
  | { readonly kind: 'addresses' }
  | { readonly kind: 'list'; readonly pattern: RegExp; readonly allowed: string }
  | { readonly kind: 'stores' }
  /** A map of strings. */
  | { readonly kind: 'texts' }
  /** Balancer names are validated later, after plugins are loaded. */
  | { readonly kind: 'balancers' }
  | { readonly kind: 'plugins' }
  /** Resolved against the configuration file's directory, or the working directory for other sources. */
  | { readonly kind: 'path' }

export interface GivenBalancer {
  readonly name: string
  readonly origin: Origin
  /** Empty selects the default rules. */
  readonly rules: readonly Given[]
}

export interface GivenPlugin {
  /** `npm:<package>#<export>` */
  readonly name: string
  /** The directory from which the package is resolved. */
  readonly folder: string
  readonly origin: Origin
}

export type SettingValue =
  | string
  | number
  | boolean
  | readonly string[]
  | Readonly<Record<string, string>>
  | readonly GivenBalancer[]
  | readonly GivenPlugin[]

export interface SettingSpec {
  /** Dotted path in the file. */
  readonly key: string
  readonly type: SettingType
  /** Null if there is no default. */
  readonly default: SettingValue | null
  /** Start-up fails if it is not set. */
  readonly required?: true
  /** The key of a setting that makes this one optional. */
  readonly requiredUnless?: string
  /** Documents a default that depends on other settings. */
  readonly defaultText?: string
  /** One sentence. */
  readonly about: string
  /** How to choose a value, and what a higher or lower one costs. */
  readonly tradeOff?: string
  /** Alternative keys. */
  readonly aliases?: readonly string[]
  /** Never shown in an error. */
  readonly secret?: boolean
}
