/**
 * Collects a request's arguments from its headers and query string.
 *
 * Names may have hyphens instead of underscores, because proxies such as nginx drop headers with underscores. A misspelled
 * name is rejected: ignoring `?store=retain.store` would apply the request to the default store.
 */
import { isUtf8 } from 'node:buffer'
import type { IncomingHttpHeaders } from 'node:http'
import { KvError, nearest } from '@base-kv/base'
import { type ArgumentName, argumentsAbout, type Endpoint } from './endpoint.ts'

type Arguments = Partial<Record<ArgumentName, string>>
type Entry = readonly [name: string, value: string]

interface Request {
  readonly url?: string | undefined
  readonly headers: IncomingHttpHeaders
}

/** Plausible guesses that are too far from the real name for edit distance to find. */
const GUESSES = new Map<string, ArgumentName>([
  ['store', 'store_name'],
  ['service', 'store_name'],
  ['balancer', 'balancer_factory_class'],
])

/** @throws KvError BadRequest for a misspelled name, conflicting values or invalid UTF-8 */
export function argumentsOf({ url = '', headers }: Request, { method, needs = [], takes = [] }: Endpoint): Arguments {
  const accepted = [...needs, ...takes]
  const isChange = method !== 'GET'
  const inQuery = [...queryOf(url)]
  const inHeaders = Object.entries(headers).map(([name, value]): Entry => [name, String(value)])
  const given: Arguments = {}
  for (const name of accepted) {
    const fromHeaders = valuesOf(inHeaders, name).map((value) => decodeHeader(name, value))
    const fromQuery = valuesOf(inQuery, name)
    // URLSearchParams replaces invalid UTF-8 with U+FFFD.
    if (fromQuery.some((value) => value.includes('\ufffd')) && !/%ef%bf%bd/i.test(url)) throw invalidUtf8(name)
    // For a read, a header overrides the query. A change must be unambiguous.
    const [value, other] = new Set(!isChange && fromHeaders.length > 0 ? fromHeaders : [...fromHeaders, ...fromQuery])
    if (other !== undefined) {
      throw badRequest(`conflicting values for ${name}: "${value}" and "${other}"`, `send ${name} once`)
    }
    if (value !== undefined && (value !== '' || takes.includes(name))) given[name] = value
  }

  for (const [name, value] of inQuery.filter(isUnknown)) {
    const meant = intendedName(name, accepted)
    if (meant ? given[meant] === value : !isChange) continue
    const hint = meant ? `did you mean ${meant}?` : `accepted parameters: ${[...accepted, 'req_id'].join(', ')}`
    throw badRequest(`unknown query parameter "${name}"`, hint)
  }
  // Proxies add headers of their own, which may resemble a one-word name such as `key` by chance.
  const distinctive = accepted.filter((name) => name.includes('_'))
  for (const [name] of inHeaders.filter(isUnknown)) {
    const meant = name === 'x-service' ? undefined : intendedName(name, distinctive)
    if (meant && given[meant] === undefined) {
      throw badRequest(`unknown header "${name}"`, `did you mean ${meant.replaceAll('_', '-')}?`)
    }
  }
  return given
}

/** The caller's request ID, if it can be echoed in a header. */
export function requestIdOf({ url = '', headers }: Request): string | undefined {
  const given = headers.req_id ?? headers['req-id'] ?? valuesOf([...queryOf(url)], 'req_id')[0]
  return typeof given === 'string' && fitsHeader(given) ? given : undefined
}

export const fitsHeader = (value: string): boolean => /^[\x20-\x7e]{1,128}$/.test(value)

function queryOf(url: string): URLSearchParams {
  const at = url.indexOf('?')
  return new URLSearchParams(at < 0 ? '' : url.slice(at))
}

const canonical = (name: string): string => name.replaceAll('-', '_')

const isUnknown = ([name]: Entry): boolean => !Object.hasOwn(argumentsAbout, canonical(name))

const valuesOf = (entries: readonly Entry[], argument: ArgumentName): string[] =>
  entries.filter(([name]) => canonical(name) === argument).map(([, value]) => value)

function intendedName(name: string, accepted: readonly ArgumentName[]): ArgumentName | undefined {
  const word = canonical(name.toLowerCase()).replace(/^x_/, '')
  const meant = GUESSES.get(word) ?? nearest(word, accepted, word.length > 5 ? 2 : 1)
  return accepted.find((candidate) => candidate === meant)
}

/** Node decodes header bytes as Latin-1. */
function decodeHeader(name: ArgumentName, value: string): string {
  const bytes = Buffer.from(value, 'latin1')
  if (!isUtf8(bytes)) throw invalidUtf8(name)
  return bytes.toString()
}

const badRequest = (message: string, hint: string): KvError => new KvError('BadRequest', message, { hint })

const invalidUtf8 = (name: string): KvError =>
  badRequest(`${name} is not valid UTF-8`, 'write a binary key as hex:… or base64:…')
