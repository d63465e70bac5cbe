/** How arguments and the environment are read, before any node is contacted. */
import { afterEach, expect, test } from '@jest/globals'
import { EndpointFailures, type ErrorReason, KvError } from '@base-kv/base'
import { parseEndpoints } from '../src/endpoints.ts'
import { moveLeadingOptions } from '../src/leading-options.ts'
import { explainUnreachable } from '../src/output/explain-unreachable.ts'
import { parseFormat } from '../src/output/print.ts'
import { programName } from '../src/program-name.ts'
import { program } from '../src/program.ts'

const root = program({ exitCode: 0 })
const move = (line: string): string => moveLeadingOptions(root, line.split(' ')).join(' ')

afterEach(() => void delete process.env.BASE_KV_OUTPUT)

test.each([
  ['--endpoints a:1 get k', 'get --endpoints a:1 k'],
  ['--service get -ojson --timeout=2s incr k -3', 'incr --service get -ojson --timeout=2s k -3'],
  ['-o json range --timeout 1 list -o yaml', 'range list -o json --timeout 1 -o yaml'],
  ['--endpoints a:1 lock l -- ls -o x', 'lock --endpoints a:1 l -- ls -o x'],
  ['--endpoints a:1 cluster up --help', 'cluster up --help'],
  ['--endpoints a:1 completion zsh', 'completion zsh'],
  ['--service s range recover --node n1', 'range recover --service s --node n1'],
  ['put k -- -o', 'put k -- -o'],
  ['chaos --timeout 5', 'chaos --timeout 5'],
])('%s is read as %s', (typed, read) => expect(move(typed)).toBe(read))

test.each(['--endpoints remote:7701 cluster down', '--service kv.store backup create out'])(
  '%s is refused, because the option would be ignored or misread',
  (line) => {
    expect(() => move(line)).toThrow('cannot precede')
  },
)

test.each([
  ['http://a:1, HTTP://b:2/', ['a:1', 'b:2']],
  ['localhost,[::1],http://10.0.0.1', ['localhost:7701', '[::1]:7701', '10.0.0.1:7701']],
  ['https://a:1,[::1]:2', ['a:1', '[::1]:2']],
  ['7701,http://a:1/path', ['7701', 'http://a:1/path']],
])('the endpoints %s are %j', (text, list) => expect(parseEndpoints(text, { hasTls: true })).toEqual(list))

test('BASE_KV_OUTPUT replaces the default format, and -o overrides it', () => {
  process.env.BASE_KV_OUTPUT = ''
  expect(parseFormat(undefined, 'raw')).toBe('raw')
  process.env.BASE_KV_OUTPUT = 'yaml'
  expect([parseFormat(undefined), parseFormat(undefined, 'raw'), parseFormat('wide')]).toEqual(['yaml', 'yaml', 'wide'])
  process.env.BASE_KV_OUTPUT = 'xml'
  expect(() => parseFormat(undefined)).toThrow('"xml" in BASE_KV_OUTPUT')
})

test('the help lists every command in a group', () => {
  expect(
    root
      .helpInformation()
      .match(/^\w[\w ]*:$/gm)
      ?.join(' '),
  ).toBe('Options: Local playground: Keys: MQTT: Operate any cluster: Tools:')
})

/** The endpoints are a:1, b:1 and so on. One without a reason has not responded yet. */
function unreachable(...reasons: (ErrorReason | undefined)[]): KvError {
  const failures = reasons.map((reason, at) => ({
    address: `${'abc'.charAt(at)}:1`,
    error: reason && new KvError('Unreachable', 'any text', { reason }),
  }))
  return new KvError('Unreachable', 'a long list', { cause: new EndpointFailures(failures) })
}

test('refused connections are summarized, also after a timeout', () => {
  const cause = unreachable('connectionRefused')
  const error = new KvError('Unreachable', `timed out after 1000 ms and 0 rejected attempts: ${cause.message}`, {
    cause,
  })
  expect(explainUnreachable(error).message).toBe('no node is reachable at a:1: connection refused')
})

test.each([
  [{}, 'base-kv'],
  [{ _: '/usr/bin/base-kv' }, 'base-kv'],
  [{ _: 'bin/base-kv.mjs' }, 'bin/base-kv.mjs'],
  [{ _: './node_modules/.bin/base-kv' }, './node_modules/.bin/base-kv'],
  [{ _: '/app/node_modules/.bin/base-kv' }, 'npx base-kv'],
  [{ npm_command: 'exec', npm_lifecycle_script: '"base-kv"' }, 'npx base-kv'],
  [{ npm_command: 'start', npm_lifecycle_script: 'node scripts/launch.mjs start' }, 'bin/base-kv'],
  [{ npm_command: 'exec', npm_lifecycle_script: 'jest', _: '/usr/bin/base-kv' }, 'base-kv'],
])('with %j the program is called %s', (env, name) => {
  expect(programName({ PATH: '/usr/bin:/app/node_modules/.bin', ...env })).toBe(name)
})

test('different reasons why endpoints are unreachable are all kept', () => {
  const error = unreachable('connectionRefused', undefined)
  expect(explainUnreachable(error)).toBe(error)
})

test('a node that closes the connection may require TLS', () => {
  const error = unreachable('connectionRefused', 'connectionClosed')
  expect(explainUnreachable(error).hint).toMatch(/^b:1 closed the connection; .*--tls-ca/)
})
