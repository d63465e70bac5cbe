/** A token of Node.js's `parseArgs`. */
interface Token {
  readonly kind: string
  readonly name?: string
  readonly value?: string | undefined
}

/** `parseArgs` keeps the last value of a repeated option. Returns a warning line for each value that it dropped. */
export const overriddenOptions = (tokens: readonly Token[], values: Readonly<Record<string, unknown>>): string[] =>
  tokens.flatMap(({ name = '', value }) => {
    const kept = values[name]
    return typeof kept === 'string' && kept !== value ? `warning: --${name} ${kept} overrides --${name} ${value}` : []
  })
