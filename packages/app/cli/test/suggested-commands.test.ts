/** A command that a message suggests has all its required arguments, if only as placeholders. */
import { globSync, readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { expect, test } from '@jest/globals'
import { commandPath } from '../src/command.ts'
import { program } from '../src/program.ts'

const PACKAGES = fileURLToPath(new URL('../../../', import.meta.url))
const COMMENT = /^\s*(?:\/?\*|\/\/).*/gm
const SUGGESTION = /`base-kv ([a-z][^`\\\n]*)\\?`/g
/** These need one of several selections, which their definitions do not show. */
const NEEDS_SELECTION =
  /^(?:balancer unpin|node (?:drain|undrain|decommission|can-stop)|range merge|cluster recover|del)$/

function isComplete(line: string): boolean {
  const words = line.replaceAll(/(?<=\S)\$\{.*?\}/g, '').split(' ')
  const path = commandPath(program({ exitCode: 0 }), words)
  const command = path.at(-1)
  if (!command || command.commands.length > 0 || NEEDS_SELECTION.test(line)) return false
  const { operands, unknown } = command.parseOptions(words.slice(path.length))
  return (
    unknown.length === 0 &&
    operands.length >= command.registeredArguments.filter(({ required }) => required).length &&
    command.options.every(({ mandatory, long = '' }) => !mandatory || words.includes(long))
  )
}

test('the suggested commands are complete', () => {
  const lines = globSync('{app,admin,balance,base-kv,cluster,foundation}/*/src/**/*.ts', { cwd: PACKAGES })
    // These files name commands, in answer to a mistyped name or in the comments of a generated file.
    .filter((file) => !/(?:usage-hints|config-file)\.ts$/.test(file))
    .flatMap((file) => [
      ...readFileSync(PACKAGES + file, 'utf8')
        .replaceAll(COMMENT, '')
        .matchAll(SUGGESTION),
    ])
    .map(([, line = '']) => line)
  expect(lines).toContain('status')
  expect([...new Set(lines)].filter((line) => !isComplete(line))).toEqual([])
})
