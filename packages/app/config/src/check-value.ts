/** Validates and normalizes the value of one setting. */
import { isIP } from 'node:net'
import { resolve } from 'node:path'
import { isDurationName } from '@base-kv/base'
import { isWildcard, parseAddress } from '@base-kv/rpc'
import { coerce } from './coerce.ts'
import { isGivenBalancers } from './given-balancers.ts'
import { configError, type Given, givenText } from './origin.ts'
import type { SettingSpec, SettingValue } from './setting-spec.ts'
import { allowedText, defaultText, hostedStores } from './schema.ts'
import { unexpandedHint } from './unexpanded.ts'

const ADDRESS = /^(?:\[[0-9A-Fa-f:.%]+\]|[A-Za-z0-9](?:[A-Za-z0-9._-]*[A-Za-z0-9])?):(\d{1,5})$/

const ATTRIBUTE = /^[A-Za-z][A-Za-z0-9._/-]{0,63}$/
const ATTRIBUTE_TEXT_MAX = 256
const ATTRIBUTES_MAX = 32

export const isPackageExport = (name: string): boolean => name.startsWith('npm:')

/**
 * @param folder the base of relative paths
 * @throws KvError BadConfig
 */
export function checkValue(spec: SettingSpec, given: Given, folder: string): SettingValue {
  const units = isDurationName(spec.key) ? ' (milliseconds, or with a unit such as 2s)' : ''
  const refuse = (hint?: string) =>
    configError(
      given.origin,
      `${spec.key} is ${givenText(given.value, spec.secret)}; allowed: ${allowedText(spec.type)}${units}`,
      hint ??
        unexpandedHint(spec, given.value) ??
        (spec.required ? 'set it' : `or omit it: the default is ${defaultText(spec)}`),
    )
  const { type } = spec
  const value = coerce(spec, given.value)
  switch (type.kind) {
    case 'text':
      if (typeof value !== 'string') throw refuse()
      if (!type.pattern.test(value)) throw refuse()
      return value
    case 'choice':
      if (typeof value !== 'string' || !type.of.includes(value)) throw refuse()
      return value
    case 'boolean':
      if (typeof value !== 'boolean') throw refuse()
      return value
    case 'integer':
    case 'bytes':
      if ('orWord' in type && typeof given.value === 'string' && given.value.toLowerCase() === type.orWord)
        return type.orWord
      if (!isIntegerIn(value, type)) throw refuse()
      return value
    case 'address':
      if (typeof value !== 'string' || !isAddress(value)) throw refuse()
      if (!type.unspecified && isUnspecified(value)) {
        throw configError(
          given.origin,
          `${spec.key} is ${givenText(value)}, which is a wildcard address`,
          'set it to a host name or address that the other nodes can reach',
        )
      }
      return value
    case 'addresses': {
      if (!isTextList(value) || !value.every(isAddress)) throw refuse()
      const wild = value.find(isUnspecified)
      if (wild !== undefined) throw refuse(`${wild} is a wildcard address: list the node's advertised address`)
      if (new Set(value).size < value.length) throw refuse('remove the duplicate')
      return Object.freeze([...value])
    }
    case 'list':
      if (!isTextList(value) || !value.every((item) => type.pattern.test(item))) throw refuse()
      return Object.freeze([...value])
    case 'stores': {
      if (!isTextList(value) || value.length === 0) throw refuse()
      if (!value.every((name) => hostedStores.includes(name)) || new Set(value).size < value.length) throw refuse()
      return Object.freeze([...value])
    }
    case 'texts':
      // A map whose entries are all commented out is null in YAML.
      if (value === null) return Object.freeze({})
      if (!isTexts(value)) throw refuse()
      return Object.freeze({ ...value })
    case 'balancers':
      if (!isGivenBalancers(value)) throw refuse()
      return value
    case 'plugins':
      if (!isTextList(value) || !value.every(isPackageExport) || new Set(value).size < value.length) throw refuse()
      return value.map((name) => ({ name, folder, origin: given.origin }))
    case 'path':
      if (typeof value !== 'string' || value === '' || value.includes('\0')) throw refuse()
      return resolve(folder, value)
  }
}

function isIntegerIn(value: unknown, range: { readonly min: number; readonly max: number }): value is number {
  return typeof value === 'number' && Number.isSafeInteger(value) && value >= range.min && value <= range.max
}

function isTextList(value: unknown): value is string[] {
  return Array.isArray(value) && value.every((item) => typeof item === 'string')
}

function isTexts(value: unknown): value is Record<string, string> {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return false
  const pairs = Object.entries(value)
  const fits = ([name, text]: [string, unknown]) =>
    ATTRIBUTE.test(name) && typeof text === 'string' && text.length <= ATTRIBUTE_TEXT_MAX
  return pairs.length <= ATTRIBUTES_MAX && pairs.every(fits)
}

function isAddress(text: string): boolean {
  const port = Number(ADDRESS.exec(text)?.[1] ?? Number.NaN)
  if (!(port >= 1 && port <= 65_535)) return false
  return !text.startsWith('[') || isIP(parseAddress(text).host) !== 0
}

/** Whether the host is a wildcard, such as 0.0.0.0. */
export function isUnspecified(address: string): boolean {
  return isWildcard(parseAddress(address).host)
}
