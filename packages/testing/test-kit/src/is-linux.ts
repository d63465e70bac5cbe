/** For tests that need Linux. Elsewhere it prints why the subject is skipped. */
export function isLinuxFor(subject: string, need: string): boolean {
  if (process.platform === 'linux') return true
  process.stderr.write(`skipped, ${subject}: only Linux has ${need}\n`)
  return false
}
