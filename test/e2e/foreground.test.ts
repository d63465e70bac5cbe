/** A cluster in the foreground reports events, and never outlives its parent. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from '@jest/globals'
import { until } from '@base-kv/test-kit'
import { root, startCli } from '../harness/cli.ts'
import { runs, TestCluster } from '../harness/cluster.ts'
import { temporaryFolder } from '../harness/temporary-folder.ts'

async function startForeground(cluster: TestCluster) {
  const cli = cluster.spawn(['cluster', 'up', ...cluster.upFlags()])
  await until('it is ready', () => cli.stdout.includes('Events:'))
  return cli
}

/** Starts a program that runs `cluster up` with the arguments that follow. */
async function startThrough(cluster: TestCluster, program: string, args: string[]) {
  const child = spawn(program, [...args, ...cluster.upFlags()], {
    cwd: root,
    env: { ...process.env, ...cluster.environment },
    stdio: ['ignore', 'pipe', 'inherit'],
  })
  const ended = once(child, 'exit')
  let printed = ''
  child.stdout.setEncoding('utf8').on('data', (text: string) => (printed += text))
  await until('it is ready', () => printed.includes('Events:'))
  return { child, ended, printed }
}

const running = (cluster: TestCluster) => cluster.nodes().flatMap(({ name, pid }) => (runs(pid) ? name : []))
const allExit = (cluster: TestCluster) => until('every node has exited', () => running(cluster).length === 0)

describe('cluster up in the foreground', () => {
  test('prints a table and three commands, reports leaders and deaths, and stops all nodes on Ctrl-C', async () => {
    await using cluster = await TestCluster.reserve()
    const cli = await startForeground(cluster)
    expect(cli.stdout).toMatch(/n1 .*\nn2 .*\nn3 .*\n/)
    expect(cli.stdout.match(/^ {2}base-kv .*$/gm)).toHaveLength(3)
    await until('it tells who leads', () => /n\d is the leader/.test(cli.stdout))

    await cluster.ok(['cluster', 'kill', 'n2'])
    await until('it tells the death', () => cli.stdout.includes('n2 exited: killed by SIGKILL'))
    expect(running(cluster)).toEqual(['n1', 'n3'])
    await cluster.ok(['cluster', 'start', 'n2'])
    await until('it tells the return', () => cli.stdout.includes('n2 is serving again'))
    await cluster.ok(['cluster', 'add'])
    await until('it reports the new node', () => cli.stdout.includes('n4 is serving'))
    expect(cli.stdout).not.toContain('n4 is serving again')
    await cluster.ok(['cluster', 'remove', 'n4'])
    await until('it reports the removal', () => /n4 (was removed|exited)/.test(cli.stdout))
    expect(cli.stdout).not.toMatch(/n4 exited|cluster start n4|last log line/)

    cli.child.kill('SIGINT')
    expect((await cli.ended).code).toBe(130)
    expect(running(cluster)).toEqual([])
  })

  test('its nodes end with it when it is killed, also one that another command started', async () => {
    await using cluster = await TestCluster.reserve({ nodes: 2 })
    const cli = await startForeground(cluster)
    expect(cli.stdout).not.toContain('kill leader')
    for (const name of cluster.names) await cluster.stop(name, 'SIGKILL')
    await cluster.ok(['cluster', 'up', '--detach'])
    await cluster.stop('n2', 'SIGKILL')
    await cluster.ok(['cluster', 'start', 'n2'])
    expect(running(cluster)).toEqual(['n1', 'n2'])
    cli.child.kill('SIGKILL')
    await allExit(cluster)
  })

  test('SIGHUP, which a closed terminal sends, stops all nodes', async () => {
    await using cluster = await TestCluster.reserve({ nodes: 1 })
    const cli = await startForeground(cluster)
    cli.child.kill('SIGHUP')
    expect((await cli.ended).code).toBe(129)
    expect(running(cluster)).toEqual([])
  })

  test('`cluster down` from elsewhere ends it', async () => {
    await using cluster = await TestCluster.reserve({ nodes: 1 })
    const cli = await startForeground(cluster)
    await cluster.ok(['cluster', 'down'])
    expect(await cli.ended).toMatchObject({ signal: null })
    expect(running(cluster)).toEqual([])
  })

  test('through the launcher: the death of the parent stops everything', async () => {
    await using cluster = await TestCluster.reserve({ nodes: 1 })
    const { child } = await startThrough(cluster, '/bin/sh', ['-c', 'node scripts/launch.mjs start "$@"; true', '-'])
    child.kill('SIGKILL')
    await allExit(cluster)
  })

  test.each([
    ['npm', 'start', '--'],
    ['npx', 'base-kv', 'cluster', 'up'],
  ])('through %s: a SIGINT that reaches only that process stops everything', async (program, ...args) => {
    await using cluster = await TestCluster.reserve({ nodes: 1 })
    const { child, ended, printed } = await startThrough(cluster, program, args)
    expect(printed).toContain(`  ${program === 'npm' ? 'bin/' : 'npx '}base-kv put greeting`)
    child.kill('SIGINT')
    await allExit(cluster)
    expect(await ended).toEqual([130, null])
  })
})

describe('an interrupted tour leaves nothing behind', () => {
  test.each([
    ['while its nodes start', '1. Starting'],
    ['under load', '3. Killing the leader'],
  ])('%s', async (_, sign) => {
    using folder = temporaryFolder()
    const temporary = folder.path
    const cli = startCli(['tour', '--keys', '10'], { env: { TMPDIR: temporary } })
    await until('it is that far', () => cli.stdout.includes(sign))
    const made = () => readdirSync(temporary).filter((name) => existsSync(join(temporary, name, 'cluster.json')))
    await until('it has a folder', () => made().length === 1)
    const { nodes } = JSON.parse(readFileSync(join(temporary, made()[0]!, 'cluster.json'), 'utf8'))
    const pids = (nodes as { pid: number }[]).map(({ pid }) => pid)
    // Twice, as with Ctrl-C below npm.
    cli.child.kill('SIGINT')
    cli.child.kill('SIGINT')
    expect((await cli.ended).code).toBe(130)
    expect(pids.filter(runs)).toEqual([])
    expect(readdirSync(temporary)).toEqual([])
  })
})
