import { noteExit } from './node-exit.ts'
import { isAlive } from './process-identity.ts'
import { inheritedSupervisor } from './spawn-node.ts'

const SUPERVISOR_POLL_MS = 500

/** If `cluster up` started this node or broker: records its exit, and ends it with its supervisor, even a killed one. */
export function joinLocalCluster(): void {
  const note = process.env.BASE_KV_EXIT_FILE
  if (note) process.on('exit', (code) => noteExit(note, code, null))
  const supervisor = inheritedSupervisor()
  if (!supervisor) return
  const timer = setInterval(() => {
    if (isAlive(supervisor)) return
    clearInterval(timer)
    process.kill(process.pid, 'SIGTERM')
  }, SUPERVISOR_POLL_MS)
  timer.unref()
}
