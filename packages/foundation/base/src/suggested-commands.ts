/** Helpers for the commands that messages suggest, which must run as printed. */

/** Quotes the text if a shell would not take it as one literal word. */
export const shellWord = (text: string): string =>
  /^[\w@%+=:,./-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`

/** Adds --service to the suggested `range` and `balancer` commands, which would otherwise act on kv.store. */
export function forService(text: string, service: unknown): string {
  if (typeof service !== 'string' || service === 'kv.store') return text
  return text.replaceAll(/(?<=`)base-kv (?:range|balancer) [^`]*(?=`)/g, (command) =>
    command.includes(' --service ') ? command : `${command} --service ${shellWord(service)}`,
  )
}
