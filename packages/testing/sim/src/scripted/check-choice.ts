/** Tests are not type-checked, so a misspelt word would otherwise silently change what a test does. */
export function checkChoice(what: string, given: string, allowed: readonly string[]): void {
  if (!allowed.includes(given)) throw new Error(`unknown ${what} ${JSON.stringify(given)}; use ${allowed.join(', ')}`)
}
