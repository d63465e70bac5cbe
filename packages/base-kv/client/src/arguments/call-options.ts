/**
 * The options that each kind of call accepts. An unknown one is refused if ignoring it would give a wrong result, as it
 * does for `NX` or `EX`. Any other only causes a warning.
 */
import { KvError } from '@base-kv/base'
import { isSignal } from './check-arguments.ts'
import { coerceTimeout, type FieldRules, reportUnknownFields, type UnknownField } from './coerce-arguments.ts'
import { warnOnce } from './warn-once.ts'

/** Names by which this and other key-value APIs select or order keys. */
export const SELECTOR =
  /^(key_?)?(start|end|prefix|limit|reverse|[gl]te?|from|to|after|before|min|max|lower|upper|keys?|range|offset|skip|cursor|match|filter|order|desc(ending)?|sort(_?(order|by))?|direction|count|take|page(_?size)?)(_?(keys?|at|after|before|bound))?$/i
/** The subset that would turn a call on one key into one on several. */
const SPAN = /^(with_?)?(prefix|recursive|recurse|dir|all|(range_?)?end|from_?key|pattern|match)$/i
const LIFETIME =
  /^([ep]x(at)?|(keep_?)?ttl.*|.*(_ttl|Ttl|TTL)|expir.*|max_?age|time_?to_?live|lifetime|lease.*|ephemeral)$/i
const CONDITION =
  /^([nx]x|(only_?)?if([_-]?(not|absent|exist|present|match|none|rev|ver|val|eq|ne).*)?|prev_?(exist|value|index|rev).*|expect.*|(mod_?|create_?)?rev(ision)?|cas|conditions?|checks?|guard|lock|create_?only|exclusive)$/i
/** Option names that ask for the previous value. */
const RETURNING = /^(get|prev_?kv|return(ing|_?old|_?values)?)$/i
/** Option names that make a write conditional when they are false. */
const PERMISSION = /^(overwrite|upsert|replace|create(_?if_?missing)?)$/i
const AS_OF = /^(rev(ision)?|as_?of|at_?revision|snapshot)$/i

const matches = ({ name, meant, value }: UnknownField, ...patterns: RegExp[]): boolean =>
  Boolean(value) && patterns.some((pattern) => pattern.test(name) || pattern.test(meant ?? name))

/** Revision 0 and `expect: null` require that the key is absent. */
const isCondition = ({ name, value }: UnknownField): boolean =>
  PERMISSION.test(name) ? value === false : CONDITION.test(name) && value !== false

const CALL = ['timeoutMs', 'signal']
const LIFETIME_FIELDS = ['ttlMs', 'lease', 'keepTtl']

function hintFor(field: UnknownField): string | undefined {
  if (matches(field, RETURNING)) return 'for the previous value, use the gets of txn'
  if (isCondition(field)) return 'for a condition, use compareAndSet or the checks of txn'
  return matches(field, SPAN) ? 'for several keys, use scan or deleteRange' : undefined
}

const rules = (known: string[], isUnsafe: FieldRules['isUnsafe'], more?: Partial<FieldRules>): FieldRules => ({
  noun: 'call option',
  known,
  isUnsafe,
  code: 'BadRequest',
  ...more,
})

const isUnsafeForPut = (field: UnknownField): boolean => matches(field, LIFETIME, RETURNING) || isCondition(field)
const isUnsafeForDelete = (field: UnknownField): boolean => matches(field, SPAN, RETURNING) || isCondition(field)

const CALL_OPTIONS: FieldRules = rules([...CALL, 'consistency'], () => false)
export const PUT_OPTIONS: FieldRules = rules([...CALL, ...LIFETIME_FIELDS], isUnsafeForPut, { hint: hintFor })
export const INCREMENT_OPTIONS: FieldRules = rules([...CALL, 'ttlMs'], () => true)
export const DELETE_OPTIONS: FieldRules = rules(CALL, isUnsafeForDelete, { hint: hintFor })
export const DELETE_RANGE_OPTIONS: FieldRules = rules(
  [...CALL, 'onProgress'],
  (field) =>
    matches(field, SELECTOR, /^dry_?run$/i) || (field.name === 'limit' && field.value === 0) || isCondition(field),
  { hint: () => 'deleteRange takes a span, and deletes all of it' },
)
export const RENEW_OPTIONS: FieldRules = rules([...CALL, 'ttlMs'], (field) => matches(field, LIFETIME), {
  hint: () => 'pass ttlMs to change the TTL',
})
export const GET_OPTIONS: FieldRules = rules([...CALL, 'consistency'], (field) => matches(field, SPAN, AS_OF), {
  hint: (field) =>
    matches(field, AS_OF) ? 'only the latest version of a key is kept; see client.snapshot' : hintFor(field),
})
export const SCAN_OPTIONS: FieldRules = rules(
  [...CALL, 'consistency', 'snapshot'],
  (field) => matches(field, SELECTOR, AS_OF, /^metadata$/),
  {
    hint: (field) =>
      matches(field, SELECTOR, /^(metadata|keysOnly)$/) ? 'it belongs in the first argument' : undefined,
  },
)

export const CHANGE_FIELDS: FieldRules = rules(['expect', 'value', ...LIFETIME_FIELDS], isUnsafeForPut, {
  noun: 'field of the change',
})
export const BATCH_OP_FIELDS: FieldRules = rules(['put', 'delete', 'increment'], isUnsafeForPut, {
  noun: 'field of a batch operation',
})
export const BATCH_PUT_FIELDS: FieldRules = rules(
  ['key', 'value', ...LIFETIME_FIELDS],
  (field) => !isMetadata(field) && isUnsafeForPut(field),
  {
    noun: 'field of a put',
    hint: hintFor,
  },
)
export const BATCH_DELETE_FIELDS: FieldRules = rules(
  ['key'],
  (field) => !isMetadata(field) && isUnsafeForDelete(field),
  {
    noun: 'field of a delete',
    hint: hintFor,
  },
)

/** Programs pass the items of a scan to a batch, to copy or delete them. */
const isMetadata = ({ name }: UnknownField): boolean => name === 'revision'

export interface CallSettings {
  readonly timeoutMs: number | undefined
  readonly signal: AbortSignal | undefined
}

const NO_SETTINGS: CallSettings = { timeoutMs: undefined, signal: undefined }

/** @throws KvError BadRequest */
export function coerceCallOptions(
  options: Partial<CallSettings> | undefined,
  accepted: FieldRules = CALL_OPTIONS,
): CallSettings {
  if (options == null) return NO_SETTINGS
  if (accepted === DELETE_OPTIONS && (typeof options === 'string' || options instanceof Uint8Array))
    throw new KvError('BadRequest', 'delete takes one key', { hint: 'for several keys, use batch' })
  if (typeof options !== 'object') {
    // As in `set(key, value, 'EX', 30)` of a Redis client.
    if (typeof options === 'string')
      reportUnknownFields(
        { [options]: true },
        { ...accepted, known: [], hint: () => 'pass an object, such as { ttlMs: 30_000 }' },
      )
    else if (accepted === RENEW_OPTIONS && typeof options === 'number')
      warnOnce('ignoring the number passed to renew; to change the TTL, pass an object, such as { ttlMs: 60_000 }')
    // For example the index in `keys.map(client.get, client)`.
    else warnOnce('ignoring call options that are not an object')
    return NO_SETTINGS
  }
  reportUnknownFields(options, accepted)
  const signal = isSignal(options.signal) ? options.signal : undefined
  if (options.signal != null && !signal) warnOnce('ignoring a signal that is not an AbortSignal')
  return { timeoutMs: coerceTimeout(options.timeoutMs), signal }
}
