/**
 * The checks that every command gets before it runs. Commander alone keeps the last of two values, accepts the empty
 * string of an unset shell variable, and takes the next option as the value of one that has none.
 */
import type { Command, Option } from 'commander'
import { KvError } from '@base-kv/base'
import { isClientOption, parseDuration } from '../client-options.ts'
import { placeholderOf } from '../command.ts'
import { printWarning } from '../output/print-warning.ts'
import { parseFormat } from '../output/print.ts'
import { checkChildCommand } from './child-command.ts'
import { checkCombinations } from './combinations.ts'

/** By placeholder: data, lists, and the arguments of another program. The command decides what an empty one means. */
const MAY_BE_EMPTY = /^(?:key|value|list|services|command|words|args)$/
/** Here an empty value means "none", which also cancels a BASE_KV_ variable. */
const EMPTY_MEANS_NONE = /^--(?:lost|tls-.+|mqtt-user|mqtt-ca)$/
/** By placeholder, then by name: settings for which a wrapper script may have a default that its caller overrides. */
const SETTINGS = /^(?:n|number|time|percent|bytes|port|word|dir|directory|--tenant|--pattern|--no-.+|--mqtt)$/
const LISTS = /^(?:list|names|services)$/

interface Given {
  readonly option: Option
  /** Undefined for a switch. */
  readonly value: string | undefined
}

/**
 * Records the options of `selected` while Commander parses `args`.
 * @returns the check to run afterwards, which throws KvError BadRequest
 */
export function argumentCheck(selected: Command, args: readonly string[]): () => void {
  const given: Given[] = []
  for (const option of selected.options)
    selected.on(`option:${option.name()}`, (value?: string | null) => given.push({ option, value: value ?? undefined }))
  return () => {
    for (const one of given) refuseMissingValue(one, selected, args)
    refuseEmptyArguments(selected)
    checkRepetitions(given)
    checkChildCommand(selected, args)
    // Not every command uses these, and some read them only after their work.
    const { output, timeout } = selected.opts<{ output?: string; timeout?: string }>()
    if (output !== undefined) parseFormat(output)
    if (timeout !== undefined) parseDuration(timeout)
    checkCombinations(selected)
  }
}

function refuseMissingValue({ option, value }: Given, command: Command, args: readonly string[]): void {
  const { long = '', short } = option
  if (value === undefined) return
  if (value === '' && !MAY_BE_EMPTY.test(placeholderOf(option)) && !EMPTY_MEANS_NONE.test(long)) throw empty(long)
  const [name] = value.split('=')
  const isOption = name === '--help' || command.options.some((other) => other.long === name)
  if (isOption && args.some((word, at) => (word === long || word === short) && args[at + 1] === value)) {
    throw new KvError('BadRequest', `${long} has no value, because ${name} follows it directly`, {
      hint: `check for an unset shell variable, or write ${long}=${value} if that is the value`,
    })
  }
}

function refuseEmptyArguments({ registeredArguments, processedArgs }: Command): void {
  for (const [at, argument] of registeredArguments.entries()) {
    if ([processedArgs[at]].flat().includes('') && !MAY_BE_EMPTY.test(argument.name()))
      throw empty(`the argument '${argument.name()}'`)
  }
}

const empty = (what: string): KvError =>
  new KvError('BadRequest', `${what} is empty`, { hint: 'give a value, and check for an unset shell variable' })

function checkRepetitions(given: readonly Given[]): void {
  const latest = new Map<string, Given>()
  for (const one of given) {
    const { option, value } = one
    const earlier = latest.get(option.attributeName())
    latest.set(option.attributeName(), one)
    if (!earlier || (earlier.value === value && earlier.option.negate === option.negate)) continue
    // An option with a parser of its own collects its values. An alias may hold a client option.
    if ((option.parseArg && !option.argChoices) || isClientOption(option)) continue
    if (!SETTINGS.test(placeholderOf(option)) && !SETTINGS.test(option.long ?? '')) {
      throw new KvError('BadRequest', `${option.long} may be given only once`, {
        hint: LISTS.test(placeholderOf(option)) ? 'separate its values with commas' : 'remove one of the values',
      })
    }
    printWarning(`${show(one)} overrides ${show(earlier)}`)
  }
}

const show = ({ option, value = '' }: Given): string => `${option.long} ${value}`.trimEnd()
