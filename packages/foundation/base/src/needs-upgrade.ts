import { KvError } from './errors.ts'

/** The error for a call that needs a higher feature level than its range has. */
export const needsUpgrade = (feature: string): KvError =>
  new KvError('Unimplemented', `${feature} cannot be used until \`base-kv cluster upgrade\` has been run`, {
    hint: 'install this release on every node, then run `base-kv cluster upgrade`',
  })

/** The error for a command or query that this release does not have. */
export const unknownKind = (service: string, what: 'command' | 'query', kind: number): KvError =>
  new KvError('BadRequest', `${service} has no ${what} ${kind}`, { reason: 'unknownKind' })
