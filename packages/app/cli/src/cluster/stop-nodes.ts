import { poll } from '../poll.ts'
import { isAlive, type ProcessIdentity, signal } from './process-identity.ts'

const GRACE_PERIOD_MS = 6_000
const POLL_MS = 25

/**
 * Sends SIGTERM, and SIGKILL after `withinMs`.
 * @returns the names of the processes that had to be killed
 */
export async function stopNodes(
  nodes: readonly (ProcessIdentity & { readonly name: string })[],
  withinMs = GRACE_PERIOD_MS,
): Promise<string[]> {
  const running = nodes.filter(isAlive)
  for (const node of running) {
    signal(node, 'SIGTERM')
    // A paused process handles the signal only after it resumes.
    signal(node, 'SIGCONT')
  }
  await untilGone(running, withinMs)
  const stubborn = running.filter(isAlive)
  for (const node of stubborn) signal(node, 'SIGKILL')
  await untilGone(stubborn, 1_000)
  return stubborn.map((node) => node.name)
}

export async function untilGone(nodes: readonly ProcessIdentity[], withinMs: number): Promise<void> {
  await poll(() => !nodes.some(isAlive), { intervalMs: POLL_MS, timeoutMs: withinMs })
}
