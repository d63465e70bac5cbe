// Preloaded (`node --import`) into foreground commands: when the process that started this one is gone, this one gets
// SIGTERM, as if its user had stopped it. Nobody else would notice: a killed parent sends no signal.
// A launcher says who started it: it may have installed for half a minute before it became this command.
import { parentOf, startedBy } from './started-by.mjs'

const POLL_MS = 250
const HARD_STOP_MS = 9_000

const { parent, above } = JSON.parse(process.env.BASE_KV_STARTED_BY ?? 'null') ?? startedBy()
delete process.env.BASE_KV_STARTED_BY
const timer = setInterval(() => {
  if (process.ppid === parent && (above === undefined || parentOf(parent) === above)) return
  clearInterval(timer)
  process.stderr.on('error', () => {})
  process.stderr.write('warning: stopping, because the process that started this command has exited\n')
  setTimeout(() => process.exit(143), HARD_STOP_MS).unref()
  process.kill(process.pid, 'SIGTERM')
}, POLL_MS)
timer.unref()
