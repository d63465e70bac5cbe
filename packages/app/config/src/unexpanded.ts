/** Detects shell syntax in a value. The configuration is literal: `dataDir: ~/data` creates a directory named `~`. */
import { environmentName } from './environment.ts'
import type { SettingSpec } from './setting-spec.ts'

const VARIABLE = /\$[{(]\w|(?:^|\/)\$[A-Z_]{2}/

/** @returns what to do about it, or undefined if the value has no such syntax */
export function unexpandedHint(spec: SettingSpec, value: unknown): string | undefined {
  if (typeof value === 'object' && value !== null) {
    return Object.values(value)
      .map((item) => unexpandedHint(spec, item))
      .find(Boolean)
  }
  if (typeof value !== 'string') return undefined
  if (VARIABLE.test(value))
    return `variables are not expanded: write the value itself, or set ${environmentName(spec.key)} to it`
  return spec.type.kind === 'path' && /^~[\w-]*(\/|$)/.test(value)
    ? '~ is not expanded: write the full path'
    : undefined
}
