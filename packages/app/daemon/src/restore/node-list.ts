/**
 * The list of `backup restore --nodes`. Every machine must derive the same layout, so the machines and zones come from this
 * list alone. The local configuration only checks it.
 */
import type { NodePlace } from '@base-kv/backup'
import { KvError } from '@base-kv/base'
import type { NodeConfig } from '../config/index.ts'
import { derivationOf } from '../config/node-names.ts'

interface Entry extends NodePlace {
  readonly name: string
}

/**
 * @param texts each is `NAME[@MACHINE][:ZONE]`. A name that `node.processes` derives from another takes that node's place.
 * @param local the nodes of this machine
 * @returns by node name
 * @throws KvError BadRequest
 */
export function readNodeList(
  texts: readonly string[],
  local: readonly [NodeConfig, ...NodeConfig[]],
  onWarning: (message: string) => void,
): Map<string, NodePlace> {
  const entries = texts.map(parseEntry)
  const names = entries.map(({ name }) => name)
  if (names.includes('') || new Set(names).size < names.length)
    throw new KvError('BadRequest', '--nodes has an empty or repeated name', { hint: 'list each node once' })
  const hasDerived = (name: string): boolean => names.some((other) => derivationOf(other)?.first === name)
  // Beside db-2-2, the node db-2 is the first of its machine and not the second of db.
  const firstOf = (entry: Entry): Entry =>
    (entry.machine || hasDerived(entry.name)
      ? undefined
      : entries.find(({ name }) => name === derivationOf(entry.name)?.first)) ?? entry
  const places = new Map(
    entries.map((entry): [string, NodePlace] => {
      const { name, machine = hasDerived(name) ? name : undefined, zone } = firstOf(entry)
      return [entry.name, { machine, zone: entry.zone ?? zone }]
    }),
  )

  const localNames = local.map(({ node }) => node.name)
  const stray = entries.find(
    (entry) =>
      localNames.includes(entry.name) !== localNames.includes(firstOf(entry).name) &&
      names.includes(local[0].node.name),
  )
  if (stray) {
    const message = `--nodes lists ${stray.name} as a node of the machine of ${firstOf(stray).name}, but this machine runs ${localNames.join(', ')}`
    const hint = `check node.processes and --processes; if ${stray.name} has its own machine, write ${stray.name}@${stray.name} on every machine`
    if (local.length > 1) throw new KvError('BadRequest', message, { hint })
    // Hosts with one node each may well be named db, db-2 and db-3.
    onWarning(`${message}; ${hint}`)
  }
  const { name, zone } = local[0].node
  // Two machines would otherwise restore the same store.
  const own = places.get(name)
  const foreign = own && local.find(({ node }) => (places.get(node.name) ?? own).machine !== own.machine)
  if (foreign) {
    const message = `--nodes lists ${foreign.node.name} on another machine than ${name}, but this machine runs both`
    throw new KvError('BadRequest', message, {
      hint: 'if another host has that name, give this machine another node.name; otherwise list both with the same machine',
    })
  }
  if (zone && places.has(name) && places.get(name)?.zone !== zone)
    onWarning(`--nodes does not list ${name}:${zone}, so voters may share a zone until the balancers have moved them`)
  return places
}

function parseEntry(text: string): Entry {
  const [, name, machine, zone] = /^([^@:]*)(?:@([^@:]+))?(?::([^@:]+))?$/.exec(text.trim()) ?? []
  if (name !== undefined) return { name, machine, zone }
  throw new KvError('BadRequest', `--nodes has the malformed entry "${text}"`, {
    hint: 'write NAME, NAME@MACHINE, NAME:ZONE or NAME@MACHINE:ZONE',
  })
}
