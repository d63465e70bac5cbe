/** Reads the commands and the expected output on a page of the manual. */

export const codeBlocks = (page: string, language: string): string[] =>
  Array.from(page.matchAll(new RegExp(`^\`\`\`${language}\n(.*?)^\`\`\`$`, 'gms')), ([, block]) => block!)

/** Splits a `console` block into its commands, each with the output that follows it. */
export const stepsOf = (block: string): { command: string; listing: string }[] =>
  block
    .split(/^\$ /m)
    .slice(1)
    .map((step) => {
      const [command, ...listing] = step.split('\n')
      return { command: command!, listing: listing.join('\n') }
    })

/** In a listing, `…` stands for any text, and a line of its own for any number of lines. */
export function patternOf(listing: string): RegExp {
  const literal = listing.replaceAll(/[$()*+.?[\\\]^{|}]/g, '\\$&')
  return new RegExp(`^${literal.replaceAll(/(?<=^|\n)…\n/g, '(?:[^\n]*\n)*').replaceAll('…', '.*')}$`)
}
