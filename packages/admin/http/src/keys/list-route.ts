/** Lists the keys of a span, page by page. */
import { compareKeys, keyAfter, limits } from '@base-kv/base'
import { checkScan, type SnapshotClient, showText, snapshotCalls } from '@base-kv/client/internal'
import { DEFAULT_STORE } from '../endpoint.ts'
import { flag, integer, listOf, named, orNull, record, text } from '../schema.ts'
import { readFolderPage, type Scanner } from './folder-page.ts'
import { intervalOf } from './interval.ts'
import { bytesText, entryJson, entrySchema } from './key-json.ts'
import { pageOfSnapshot, type PageRequest, readPage } from './key-page.ts'
import { keyRoute } from './key-route.ts'
import { MEASURED_ROWS_MAX, measurePage } from './measure-page.ts'
import { badRequest, type Parameters } from './parameters.ts'
import { snapshotOf } from './snapshot-routes.ts'

/** Many words, such as `null`, are valid base64, and would silently skip keys. */
const CURSOR_PREFIX = 'after.'
const LIMIT_DEFAULT = 1_000

const folderSchema = named(
  'Folder',
  record(
    { prefix: bytesText('The prefix of its keys, which ends with the delimiter') },
    {
      keys: integer('With `sizes`: the number of its keys, at any depth'),
      moreKeys: flag('Whether `keys` is only a lower bound'),
      bytes: integer('With `sizes`: the size of their values'),
      moreBytes: flag('Whether `bytes` is only a lower bound'),
    },
  ),
)

export const listRoute = keyRoute({
  method: 'GET',
  path: '/kv',
  operationId: 'listKeys',
  about:
    'List one page of keys in order. Without `delimiter` it shows one instant; with `snapshot`, all pages show the same.',
  parameters: [
    'prefix',
    'start',
    'end',
    'limit',
    'cursor',
    'keys_only',
    'reverse',
    'delimiter',
    'sizes',
    'consistency',
    'snapshot',
  ],
  answers: named(
    'KeyPage',
    record(
      { items: listOf(entrySchema), cursor: orNull(text('Pass it on for the next page; null after the last')) },
      { folders: listOf(folderSchema) },
    ),
  ),
  async handle({ parameters, authorize }) {
    const [limit = LIMIT_DEFAULT, keysOnly, reverse] = [
      parameters.integer('limit'),
      parameters.flag('keys_only'),
      parameters.flag('reverse'),
    ]
    if (limit < 1 || limit > limits.scanPageKeysMax)
      throw badRequest(`invalid limit ${limit}`, `use 1 to ${limits.scanPageKeysMax}`)
    const whole = intervalOf(parameters.span)
    const client = authorize((user) => user.hasSpan('read', DEFAULT_STORE, whole))
    const last = parseCursor(parameters.text('cursor'))
    if (parameters.bytes('delimiter') || parameters.flag('sizes'))
      return listFolders(client, parameters, { span: whole, limit, keysOnly, reverse }, last)
    let { start, end } = whole
    // A cursor only narrows the span that was authorized.
    if (last && reverse && (!end || compareKeys(last, end) < 0)) end = last
    if (last && !reverse && (!start || compareKeys(last, start) >= 0)) start = keyAfter(last)
    const request = { span: { start, end }, limit, keysOnly, reverse }
    const snapshot = snapshotOf(parameters)
    const page = await (snapshot
      ? pageOfSnapshot(client, snapshot, request)
      : readPage(client, request, parameters.consistency))
    return { items: page.items.map((item) => entryJson(item, !keysOnly)), cursor: page.last && cursorAfter(page.last) }
  },
})

async function listFolders(client: SnapshotClient, parameters: Parameters, request: PageRequest, after?: Uint8Array) {
  const delimiter = parameters.bytes('delimiter')
  const hasSizes = parameters.flag('sizes')
  if (!delimiter?.length) throw badRequest('the delimiter is missing or empty', 'use delimiter=/')
  const snapshot = snapshotOf(parameters)
  const { consistency } = parameters
  const scan: Scanner = (range) =>
    snapshot ? snapshotCalls(client).pages(snapshot, checkScan(range)) : client.scanPages(range, { consistency })
  const limit = hasSizes ? Math.min(request.limit, MEASURED_ROWS_MAX) : request.limit
  const grouping = { prefixBytes: parameters.bytes('prefix')?.length ?? 0, delimiter }
  const page = await readFolderPage(scan, { ...request, limit }, grouping, after)
  const sizes = hasSizes ? await measurePage(scan, page, request.span) : undefined
  return {
    items: page.items.map((item, index) => ({ ...entryJson(item, !request.keysOnly), bytes: sizes?.items[index] })),
    folders: page.folders.map((prefix, index) => ({ prefix: showText(prefix), ...sizes?.folders[index] })),
    cursor: page.last && cursorAfter(page.last),
  }
}

const cursorAfter = (key: Uint8Array): string => CURSOR_PREFIX + Buffer.from(key).toString('base64url')

function parseCursor(cursor: string | undefined): Uint8Array | undefined {
  if (cursor === undefined || cursor === '') return undefined
  const key = Buffer.from(cursor.slice(CURSOR_PREFIX.length), 'base64url')
  if (cursorAfter(key) === cursor) return key
  throw badRequest('the cursor is malformed', 'pass the cursor of the previous page unchanged')
}
