import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { expect, test } from '@jest/globals'
import { identify, isPaused, signal } from '../src/cluster/process-identity.ts'

const IDLE = 'setInterval(() => {}, 1000)'
const module = new URL('../src/cluster/exit-cleanup.ts', import.meta.url).href

/** A process that dies by SIGKILL after it has provided for `pid`. */
async function dieWithWill(pid: number, then = ''): Promise<void> {
  const script = `
    const { exitCleanup } = await import(${JSON.stringify(module)})
    const will = exitCleanup('kill', '-CONT', '${pid}')
    ${then}
    process.stdout.write('ready')
    ${IDLE}`
  const child = spawn(process.execPath, ['--input-type=module', '-e', script], { stdio: ['ignore', 'pipe', 'inherit'] })
  await once(child.stdout, 'data')
  child.kill('SIGKILL')
  await once(child, 'exit')
}

test('a paused process resumes when the process that paused it is killed, unless the cleanup was cancelled', async () => {
  const child = spawn(process.execPath, ['-e', IDLE], { stdio: 'ignore' })
  const stopped = identify(child.pid!)
  signal(stopped, 'SIGSTOP')
  while (!isPaused(stopped)) await new Promise((resolve) => setImmediate(resolve))

  await dieWithWill(stopped.pid, 'will[Symbol.dispose]()')
  await new Promise((resolve) => setTimeout(resolve, 200))
  expect(isPaused(stopped)).toBe(true)

  await dieWithWill(stopped.pid)
  while (isPaused(stopped)) await new Promise((resolve) => setTimeout(resolve, 10))
  child.kill('SIGKILL')
  await once(child, 'exit')
})
