import { KvError } from '@base-kv/base'
import { type WatchBoundary, type WatchEvent, type WatchStatus, showText } from '@base-kv/client/internal'
import type { ClientFlags } from '../client-options.ts'
import { whole } from '../command.ts'
import { escapeOutput, escapeText } from '../output/escape.ts'
import { type Format, parseFormat, rawOutput, yamlText } from '../output/print.ts'
import { endWhenReaderLeaves } from '../output/standard-output.ts'
import { withKeys } from './data.ts'
import { bytesOf, hasSpan, jsonLine, parseTtl, type SpanFlags, spanOf, writeOut } from './key-flags.ts'

export interface WatchFlags extends ClientFlags, SpanFlags {
  readonly initial?: boolean
  readonly boundaries?: boolean
  readonly cursor?: string
  readonly keep?: string
  readonly limit?: string
}

export async function watch(key: string | undefined, flags: WatchFlags): Promise<void> {
  const format = parseFormat(flags.output)
  if ((key !== undefined) === hasSpan(flags)) {
    throw new KvError('BadRequest', 'watch requires either a key or a span', {
      hint: "give a key, or --prefix ('' for every key)",
    })
  }
  const span = key === undefined ? spanOf(flags) : { key: bytesOf(key, flags) }
  const keepMs = flags.keep === undefined ? undefined : parseTtl(flags.keep, '--keep')
  let left = flags.limit === undefined ? Infinity : whole(flags.limit, '--limit', 1, 0xffff_ffff)
  endWhenReaderLeaves()
  await withKeys(flags, async (client) => {
    const { initial, boundaries, cursor } = flags
    const opened = client.watch(span, { initial, boundaries, cursor, keepMs, onStatus: printStatus })
    await opened.ready
    if (process.stderr.isTTY) process.stderr.write('watching; press Ctrl-C to stop\n')
    for await (const { events, boundary } of opened.pages()) {
      for (const event of events) {
        await writeOut(await showEvent(event, format))
        if (--left === 0) return
      }
      if (boundary) await writeOut(await showBoundary(boundary, format))
    }
  })
}

function printStatus(status: WatchStatus): void {
  const line = status.connected ? 'watch reconnected' : `watch disconnected: ${status.reason.message}; retrying`
  process.stderr.write(escapeOutput(`${line}\n`))
}

async function showBoundary(boundary: WatchBoundary, format: Format): Promise<string | Uint8Array> {
  const pending = boundary.pending.map(({ key, revision }) => ({ key: showText(key), revision }))
  if (format === 'json') return jsonLine({ type: 'boundary', pending })
  if (format === 'yaml') return yamlText([{ type: 'boundary', pending }])
  const keys = pending.map(({ key, revision }) => `${key}@${revision}`)
  if (format === 'raw') return rawOutput(Buffer.from(`${['boundary', ...keys].join('\t')}\n`))
  return `${escapeText(keys.length > 0 ? `BOUNDARY  except ${keys.join(' ')}` : 'BOUNDARY')}\n`
}

async function showEvent(
  { type, key, value, revision, expired, cursor }: WatchEvent,
  format: Format,
): Promise<string | Uint8Array> {
  const json = { type, key: showText(key), ...(value ? { value: showText(value) } : { expired }), revision, cursor }
  if (format === 'json') return jsonLine(json)
  if (format === 'yaml') return yamlText([json])
  if (format === 'raw') {
    return rawOutput(
      Buffer.concat([`${type}\t`, key, ...(value ? ['\t', value] : []), '\n'].map((part) => Buffer.from(part))),
    )
  }
  const label = expired ? 'EXPIRE' : type.toUpperCase()
  return `${escapeText(`${label.padEnd(6)}  ${json.key}${value ? `  ${showText(value)}` : ''}`)}\n`
}
