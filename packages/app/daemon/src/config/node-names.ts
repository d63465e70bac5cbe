/** The names that `node.processes` gives to a machine's further nodes, and the way back from such a name. */

/**
 * The usual name, and the one to use if another host has it. A name that is taken from a host name never has a dot.
 * @param number from 2
 */
export const derivedNames = (first: string, number: number): [usual: string, alternative: string] => [
  `${first}-${number}`,
  `${first}.${number}`,
]

/** The arguments of `derivedNames` that give this name, if any. An operator may have chosen such a name too. */
export function derivationOf(name: string): { readonly first: string; readonly number: number } | undefined {
  const [, first, number] = /^(.+)[-.]([2-9]|[1-9]\d)$/.exec(name) ?? []
  return first === undefined ? undefined : { first, number: Number(number) }
}

/**
 * The address of a machine's node, from that of its first node.
 * @param number from 1
 */
export const derivedAddress = (first: string, number: number): string =>
  first.replace(/\d+$/, (port) => String(Number(port) + number - 1))
