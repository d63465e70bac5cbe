import { spawn } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { expect, test } from '@jest/globals'
import { isLinuxFor, until } from '@base-kv/test-kit'
import { ProcessTree } from '../src/lock/process-tree.ts'

const onLinux = isLinuxFor('process trees', '/proc') ? test : test.skip

// The watchdog knows only the marker if `base-kv lock` is killed just after it has started the command.
onLinux('the marker alone finds an orphan that has cleared its environment', async () => {
  const marker = `PROCESS_TREE_${process.pid}`
  const script = 'echo $( (env -i /bin/sleep 600 >&- & echo $!) ); exec sleep 600'
  const command = spawn('sh', ['-c', script], { env: { ...process.env, [marker]: '1' }, detached: true })
  try {
    let output = ''
    command.stdout.on('data', (text) => (output += text))
    await until('the orphan runs', () => output.endsWith('\n'))
    const orphan = Number(output)
    await until('its environment is empty', () => readFileSync(`/proc/${orphan}/cmdline`, 'utf8').startsWith('/bin/'))
    const tree = new ProcessTree({ marker })
    await until('the command is found', () => tree.pids().includes(command.pid!))
    expect(new Set(tree.pids())).toEqual(new Set([command.pid, orphan]))
  } finally {
    process.kill(-command.pid!, 'SIGKILL')
  }
})
