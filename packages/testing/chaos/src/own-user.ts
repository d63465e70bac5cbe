/**
 * Re-executes a non-root process as root of a user namespace, if the kernel allows that. It can then create networks, but
 * cannot mount disks.
 */
import { execFileSync } from 'node:child_process'

/** `ip netns` writes to /run, so mount a private one. Root's commands may not be on a user's PATH. */
const INSIDE = 'mount -t tmpfs tmpfs /run && ip link set lo up && exec "$0" "$@"'
const UNSHARE = ['--user', '--map-root-user', '--net', '--mount', 'sh', '-c', INSIDE]

export function becomeRootOfOwnNetworks(): void {
  if (process.getuid?.() === 0 || process.execve === undefined) return
  const env = { ...process.env, PATH: `${process.env.PATH ?? ''}:/usr/local/sbin:/usr/sbin:/sbin` }
  let unshare: string
  try {
    execFileSync('unshare', [...UNSHARE, 'true'], { env, stdio: 'ignore' })
    unshare = execFileSync('which', ['unshare'], { env, encoding: 'utf8' }).trim()
  } catch {
    // Network faults are then skipped and reported.
    return
  }
  process.execve(unshare, [unshare, ...UNSHARE, process.execPath, ...process.execArgv, ...process.argv.slice(1)], env)
}
