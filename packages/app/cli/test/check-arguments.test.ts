/** Walks the whole command tree, so that a new command or option is covered without a test of its own. */
import { type EventEmitter, setMaxListeners } from 'node:events'
import { afterEach, expect, jest, test } from '@jest/globals'
import type { Command, Option } from 'commander'
import { argumentCheck } from '../src/arguments/check-arguments.ts'
import { isClientOption } from '../src/client-options.ts'
import { commandPath } from '../src/command.ts'
import { pathOf } from '../src/help.ts'
import { moveLeadingOptions } from '../src/leading-options.ts'
import { program } from '../src/program.ts'

afterEach(() => void jest.restoreAllMocks())

const accepted = new Error('accepted')
let runCheck: () => void
const root = program({ exitCode: 0 }).hook('preAction', () => {
  runCheck()
  throw accepted
})

/** Stops before the command runs. `said` is the error or the warnings. */
function check(typed: readonly string[]) {
  let said = ''
  jest.spyOn(process.stderr, 'write').mockImplementation((text) => Boolean((said += String(text))))
  const args = moveLeadingOptions(root, typed)
  const command = commandPath(root, args).at(-1)!
  // Each check adds its listeners to the same command.
  setMaxListeners(0, command as unknown as EventEmitter)
  runCheck = argumentCheck(command, args)
  try {
    root.parse(args, { from: 'user' })
  } catch (thrown) {
    if (thrown !== accepted) said = `error: ${(thrown as Error).message}`
  }
  return { said, flags: command.opts() }
}

const leavesOf = (command: Command): Command[] =>
  command.commands.length === 0 ? [command] : command.commands.flatMap(leavesOf)
const leaves = leavesOf(root)
/** The client options are the same everywhere, so one command stands for all. */
const valued = leaves.flatMap((command) =>
  command.options
    .filter((option) => (option.required || option.optional) && (!option.helpGroupHeading || pathOf(command) === 'get'))
    .map((option) => ({ command, option, flag: option.long!, name: `${pathOf(command)} ${option.long}` })),
)

const operandsOf = (command: Command) => command.registeredArguments.map(({ argChoices }) => argChoices?.[0] ?? 'x')

/** The command's name and its mandatory options. */
const startOf = (command: Command, except?: Option): string[] => [
  ...pathOf(command).split(' '),
  ...command.options.flatMap((one) =>
    one.mandatory && one.attributeName() !== except?.attributeName() ? [one.long!, one.argChoices?.[0] ?? 'x'] : [],
  ),
]

const withOption = (command: Command, option: Option, ...words: string[]) =>
  check([...startOf(command, option), ...words, ...operandsOf(command)])

test('every command accepts its arguments, and refuses one more', () => {
  for (const command of leaves) {
    const line = [...startOf(command), ...operandsOf(command)]
    expect([line, check(line).said]).toEqual([line, ''])
    if (!command.registeredArguments.at(-1)?.variadic) expect(check([...line, 'more']).said).toContain('too many')
  }
})

test('no option but a client option silently drops the first of two values', () => {
  const silent = valued.filter(({ command, option, flag }) => {
    if (isClientOption(option)) return false
    const [first = 'first', second = 'second'] = option.argChoices ?? []
    const { said, flags } = withOption(command, option, flag, first, flag, second)
    return !/only once|overrides/.test(said) && !String(flags[option.attributeName()]).includes(first)
  })
  expect(silent.map(({ name }) => name)).toEqual([])
})

test('no option takes the next option as its value', () => {
  const greedy = valued.filter(
    ({ command, option, flag }) =>
      option.required && !/has no value|Allowed choices/.test(withOption(command, option, flag, flag).said),
  )
  expect(greedy.map(({ name }) => name)).toEqual([])
})

test('only keys, values, lists and credentials may be empty', () => {
  const options = valued.filter(({ command, option, flag }) => withOption(command, option, flag, '').said === '')
  expect([...new Set(options.map(({ flag }) => flag))].sort().join(' ')).toBe(
    '--end --endpoints --expect --host --key --learners --lease --lost --mqtt-ca --mqtt-user --prefix --recreate ' +
      '--retire --start --tls-ca --tls-cert --tls-key --tls-passphrase-file --value --voters',
  )
  const operands = leaves.flatMap((command) =>
    command.registeredArguments.filter(
      (_, at) => check([...startOf(command), ...operandsOf(command).with(at, '')]).said === '',
    ),
  )
  expect([...new Set(operands.map((one) => one.name()))].sort()).toEqual(['args', 'key', 'value', 'words'])
})

test.each([
  ['--endpoints a --service s -o yaml get k --endpoints b --service t -o json', /^$/],
  ['--endpoints a mqtt start --endpoints b', /^$/],
  ['scan --prefix a --prefix a', /^$/],
  ['cas k --absent --value=--literal', /^$/],
  ['cas k --absent --value --verbose', /^$/],
  ['put k v --ttl 1m --ttl 2m', /^warning: --ttl 2m overrides --ttl 1m\n$/],
  ['cluster up --mqtt --no-mqtt', /^warning: --no-mqtt overrides --mqtt\n$/],
  ['range split --key a --key b', /^error: --key may be given only once/],
  ['range recover --node n1 --node n2', /^error: .* only once/],
  ['cluster recover --accept-data-loss --lost --dry-run', /^error: --lost has no value/],
  ['cluster up --no-mqtt --mqtt-port 1', /^error: --mqtt-port has no effect/],
  ['get k --metadata --out f', /^warning: --metadata has no effect with --out/],
  ['load --move-every 1s', /^warning: --move-every has no effect/],
  ['load --move-every 1s --pattern hotspot', /^$/],
  ['lock l --ttl 5 -- git checkout -- file', /^$/],
  ['lock l make report', /^$/],
  ['lock l job --timeout 5', /^warning: "--timeout 5" applies to lock and is not passed to job/],
  ['lock l git checkout -- file', /^error: the command is mixed/],
  ['lock l cc main.c -o main', /^error: unknown output format/],
  ['elect e --', /^error: no command follows/],
])('%s gives %s', (line, said) => expect(check(line.split(' ')).said).toMatch(said))
