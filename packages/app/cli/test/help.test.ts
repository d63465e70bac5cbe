import { spawnSync } from 'node:child_process'
import { afterEach, expect, test } from '@jest/globals'
import type { Command } from 'commander'
import { program } from '../src/program.ts'

const all = (command: Command): Command[] => [command, ...command.commands.flatMap(all)]
const commands = all(program({ exitCode: 0 }))

const { columns: realColumns } = process.stdout
afterEach(() => void (process.stdout.columns = realColumns))

function helpAt(columns: number, command: Command): string {
  let printed = ''
  process.stdout.columns = columns
  command.configureOutput({ writeOut: (text) => void (printed += text) }).outputHelp()
  return printed
}

test('every help text fits 80 columns, and uses more if there are', () => {
  const widerThan80 = (columns: number) =>
    commands.flatMap((command) => helpAt(columns, command).match(/^.{81,}$/gm) ?? [])
  expect(widerThan80(80)).toEqual([])
  expect(widerThan80(100)).not.toEqual([])
})

test('a wrapped example is still one command', () => {
  const examples = helpAt(
    50,
    commands.find((command) => command.name() === 'add-user')!,
  ).split('Examples:')[1]!
  const script = examples.replace('$ base-kv', 'echo')
  expect([examples.trim().includes('\n'), spawnSync('sh', ['-c', script], { encoding: 'utf8' }).stdout]).toEqual([
    true,
    'mqtt add-user alice --users users.yaml --publish home/# --subscribe home/#\n',
  ])
})

test('the overview lists upgrade and recover as operations', () => {
  const [, , operations] = helpAt(80, commands[0]!).split(/Local playground:|Operate any cluster:/)
  expect(operations).toMatch(/^ {2}cluster upgrade [^]*^ {2}cluster recover /m)
})
