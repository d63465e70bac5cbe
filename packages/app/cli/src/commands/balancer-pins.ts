/** balancer pins, pin and unpin. */
import { KvError } from '@base-kv/base'
import { callAdmin } from '../call-admin.ts'
import type { ClientFlags } from '../client-options.ts'
import { isTable, parseFormat, print } from '../output/print.ts'
import { table } from '../output/table.ts'
import { pinOption } from '../pin-option.ts'
import { Names, nodeNames } from './balancer-names.ts'

const path = '/store/balancer/pins'

type PinFlags = ClientFlags & { range?: string; all?: boolean; kind?: string; for?: string }

export async function pins(flags: ClientFlags): Promise<void> {
  const format = parseFormat(flags.output)
  const json = await callAdmin(flags, { path })
  const names = new Names(
    format,
    isTable(format) ? await nodeNames(flags) : new Map(),
    json.map(({ range }) => range),
  )
  const rows = json.map(({ kind, range, boundary, node, expiresAt }) => [
    kind,
    names.range(range),
    boundary.startKey,
    node && isTable(format) ? names.node(node) : node,
    expiresAt ?? 'never',
  ])
  await print(format, {
    json,
    table: (screen) => table(['KIND', 'RANGE', 'START', 'LEADER', 'EXPIRES'], rows, { screen, truncated: ['START'] }),
    raw: () => rows.map((row) => `${row.join('\t')}\n`).join(''),
  })
}

export async function pin(flags: PinFlags): Promise<void> {
  const { range, all, kind } = flags
  const durationMs = pinOption(flags.for).pinMs
  await change(flags, durationMs === 0 ? 'removed' : 'set', {
    method: 'PUT',
    path,
    body: { range, all, kind, durationMs },
  })
}

export async function unpin(flags: PinFlags): Promise<void> {
  const { range, all, kind } = flags
  await change(flags, 'removed', {
    method: 'DELETE',
    path,
    query: { ...(range && { range }), ...(all && { all: 'true' }), ...(kind && { kind }) },
  })
}

async function change(flags: PinFlags, verb: string, call: Parameters<typeof callAdmin>[1]): Promise<void> {
  const format = parseFormat(flags.output)
  const json = await callAdmin<{ count: number }>(flags, call)
  if (json.count === 0 && flags.range !== undefined) {
    throw new KvError('BadRequest', `range ${flags.range} is the first range, so it does not start at a split`, {
      hint: 'to pin the split at its end, name the next range; `base-kv range list` shows it',
    })
  }
  await print(format, { json, table: () => `${verb} ${json.count} pin${json.count === 1 ? '' : 's'}\n`, raw: () => '' })
}
