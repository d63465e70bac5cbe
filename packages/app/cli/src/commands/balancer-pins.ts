/** balancer pins, pin and unpin. */
import { callAdmin } from '../call-admin.ts'
import type { ClientFlags } from '../client-options.ts'
import { parseFormat, print } from '../output/print.ts'
import { table } from '../output/table.ts'
import { pinOption } from '../pin-option.ts'

const path = '/store/balancer/pins'

type PinFlags = ClientFlags & { range?: string; all?: boolean; kind?: string; for?: string }

export async function pins(flags: ClientFlags): Promise<void> {
  const format = parseFormat(flags.output)
  const json = await callAdmin(flags, { path })
  const rows = json.map(({ kind, range, boundary, node, expiresAt }) => [
    kind,
    range,
    boundary.startKey,
    node,
    expiresAt ?? 'never',
  ])
  await print(format, {
    json,
    table: () => table(['KIND', 'RANGE', 'START', 'LEADER', 'EXPIRES'], rows),
    raw: () => rows.map((row) => `${row.join('\t')}\n`).join(''),
  })
}

export async function pin(flags: PinFlags): Promise<void> {
  const { range, all, kind } = flags
  await change(flags, 'set', {
    method: 'PUT',
    path,
    body: { range, all, kind, durationMs: pinOption(flags.for).pinMs },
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

async function change(flags: ClientFlags, verb: string, call: Parameters<typeof callAdmin>[1]): Promise<void> {
  const format = parseFormat(flags.output)
  const json = await callAdmin<{ count: number }>(flags, call)
  await print(format, { json, table: () => `${verb} ${json.count} pin${json.count === 1 ? '' : 's'}\n`, raw: () => '' })
}
