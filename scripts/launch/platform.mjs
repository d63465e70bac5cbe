// @ts-check
/**
 * Exits on native Windows: nodes and local clusters rely on POSIX signals and on fsync of directories.
 *
 * @returns {void}
 */
export function refuseWindows() {
  if (process.platform !== 'win32') return
  console.error('error LAUNCH: base-kv does not run on native Windows; use WSL 2 or Docker')
  process.exit(1)
}
