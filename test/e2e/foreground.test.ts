/** A cluster in the foreground: tells what happens, and never outlives what started it. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { afterAll, describe, expect, test } from '@jest/globals'
import { type RunningCli, ownEnvironment, root, runCli, startCli } from '../harness/cli.ts'
import { runs } from '../harness/cluster.ts'
import { freeBasePort, until } from '@base-kv/test-kit'
import { type TemporaryFolder, temporaryFolder } from '../harness/temporary-folder.ts'
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'

const STOPS_WITHIN_MS = 10_000

const folders: TemporaryFolder[] = []
afterAll(() => folders.forEach((folder) => folder.remove()))

function newFolder(): string {
  const folder = temporaryFolder()
  folders.push(folder)
  return folder.path
}

async function startForeground(): Promise<{ cli: RunningCli; folder: string; pids: number[] }> {
  const folder = newFolder()
  const args = ['cluster', 'up', '--data', folder, '--base-port', String(await freeBasePort(3))]
  const cli = startCli(args)
  await until('it is ready', () => cli.stdout.includes('Events:'))
  return { cli, folder, pids: pidsOf(folder) }
}

function pidsOf(folder: string): number[] {
  const file = JSON.parse(readFileSync(join(folder, 'cluster.json'), 'utf8')) as { nodes: { pid: number }[] }
  return file.nodes.map((node) => node.pid)
}

const gone = (pids: readonly number[]) => until('every node is gone', () => !pids.some(runs), STOPS_WITHIN_MS)

describe('cluster up in the foreground', () => {
  test('prints a table and three commands, tells who leads and who died, and stops all on Ctrl-C', async () => {
    const { cli, folder, pids } = await startForeground()
    expect(cli.stdout).toMatch(/n1 .*\nn2 .*\nn3 .*\n/)
    expect(cli.stdout.match(/^ {2}npx base-kv .*$/gm)).toHaveLength(3)
    await until('it tells who leads', () => /n\d is the leader/.test(cli.stdout))

    await runCli(['cluster', 'kill', 'n2', '--data', folder])
    await until('it tells the death', () => /n2 exited: killed by SIGKILL; last log line: ./.test(cli.stdout))
    expect(runs(pids[1]!)).toBe(false)
    await runCli(['cluster', 'start', 'n2', '--data', folder])
    await until('it tells the return', () => cli.stdout.includes('n2 is serving again'))

    const all = pidsOf(folder)
    cli.child.kill('SIGINT')
    expect((await cli.ended).code).toBe(130)
    expect(all.filter(runs)).toEqual([])
  })

  test('its nodes end with it when it is killed, also one that another command started', async () => {
    const { cli, folder } = await startForeground()
    await runCli(['cluster', 'kill', 'n3', '--data', folder])
    await runCli(['cluster', 'start', 'n3', '--data', folder])
    const all = pidsOf(folder)
    cli.child.kill('SIGKILL')
    await gone(all)
  })

  test('`cluster down` from elsewhere ends it', async () => {
    const { cli, folder, pids } = await startForeground()
    expect((await runCli(['cluster', 'down', '--data', folder])).code).toBe(0)
    await cli.ended
    expect(pids.filter(runs)).toEqual([])
  })

  test('through the launcher: the death of the parent stops everything', async () => {
    const folder = newFolder()
    const command = `node scripts/launch.mjs start --data ${folder} --base-port ${await freeBasePort(3)}; true`
    const parent = spawn('/bin/sh', ['-c', command], {
      cwd: root,
      env: { ...process.env, ...ownEnvironment() },
      stdio: ['ignore', 'pipe', 'inherit'],
    })
    let printed = ''
    parent.stdout.setEncoding('utf8').on('data', (text: string) => (printed += text))
    await until('it is ready', () => printed.includes('Events:'))
    const pids = pidsOf(folder)
    parent.kill('SIGKILL')
    await gone(pids)
  })
  test.each([
    ['npm', 'start', '--'],
    ['npx', 'base-kv', 'cluster', 'up'],
  ])('through %s: a SIGINT that reaches only that process stops everything', async (program, ...args) => {
    const folder = newFolder()
    const child = spawn(program, [...args, '--data', folder, '--base-port', String(await freeBasePort(3))], {
      cwd: root,
      env: { ...process.env, ...ownEnvironment() },
      stdio: ['ignore', 'pipe', 'inherit'],
    })
    const ended = once(child, 'exit')
    let printed = ''
    child.stdout.setEncoding('utf8').on('data', (text: string) => (printed += text))
    await until('it is ready', () => printed.includes('Events:'))
    const pids = pidsOf(folder)
    child.kill('SIGINT')
    await gone(pids)
    expect(await ended).toEqual([130, null])
  })
})

describe('an interrupted tour leaves nothing behind', () => {
  test.each([
    ['while its nodes start', '1. Starting'],
    ['under load', '3. Killing the leader'],
  ])('%s', async (_, sign) => {
    const temporary = newFolder()
    const cli = startCli(['tour', '--keys', '10'], { env: { TMPDIR: temporary } })
    await until('it is that far', () => cli.stdout.includes(sign))
    const made = () => readdirSync(temporary).filter((name) => existsSync(join(temporary, name, 'cluster.json')))
    await until('it has a folder', () => made().length === 1)
    const pids = pidsOf(join(temporary, made()[0]!))
    // Twice, as with Ctrl-C below npm.
    cli.child.kill('SIGINT')
    cli.child.kill('SIGINT')
    expect((await cli.ended).code).toBe(130)
    expect(pids.filter(runs)).toEqual([])
    expect(readdirSync(temporary)).toEqual([])
  })
})
