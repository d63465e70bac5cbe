import { KvError } from '@base-kv/base'
import { invalid, quoted } from './record.ts'

const HEAD_BYTES = 4
/** The patterns match the first bytes, in hexadecimal. */
const NOT_TEXT = [
  [/^(?:504b0304|d0cf11e0)/, 'a workbook or a ZIP archive', 'save the sheet as "CSV UTF-8", and use --from csv'],
  [/^1f8b/, 'compressed with gzip', 'pipe it through gunzip'],
  [/^(?:fffe0000|0000feff)/, 'in UTF-32', 'save it as UTF-8'],
  [/^0000/, 'binary data', 'export the keys as text, such as with `etcdctl get --prefix "" -w json`'],
] as const
/** Without a byte order mark, UTF-16 shows in the zero byte of its first character. */
const SIGNATURES = [
  [/^efbbbf/, 'utf-8'],
  [/^(?:fffe|..00)/, 'utf-16le'],
  [/^(?:feff|00)/, 'utf-16be'],
] as const

/**
 * Decodes UTF-8, UTF-16 or the named encoding, and removes a byte order mark. Other encodings are never guessed, because
 * the same bytes are valid in most of them.
 * @throws KvError BadRequest
 */
export async function* decodeText(input: AsyncIterable<Buffer>, label: string | undefined): AsyncGenerator<string> {
  let head = Buffer.alloc(0)
  let decode: Decode | undefined
  for await (const bytes of input) {
    if (decode) {
      yield decode(bytes)
      continue
    }
    head = Buffer.concat([head, bytes])
    if (head.length < HEAD_BYTES) continue
    decode = decoder(encodingOf(head, label))
    yield decode(head)
  }
  if (!decode) {
    decode = decoder(encodingOf(head, label))
    yield decode(head)
  }
  yield decode()
}

/** A call without bytes marks the end. */
type Decode = (bytes?: Buffer) => string

function decoder(encoding: string): Decode {
  const strict = new TextDecoder(encoding, { fatal: true })
  // The strict decoder does not say where it failed. This one puts a replacement character there.
  const lenient = new TextDecoder(encoding)
  let line = 1
  return (bytes) => {
    const options = { stream: bytes !== undefined }
    const text = lenient.decode(bytes, options)
    try {
      strict.decode(bytes, options)
    } catch {
      throw invalid(
        `line ${line + text.slice(0, text.indexOf('\ufffd')).split('\n').length - 1}`,
        `the text is not valid ${encoding.toUpperCase()}`,
        'save the file as UTF-8, or name its encoding, such as --encoding windows-1252',
      )
    }
    line += text.split('\n').length - 1
    return text
  }
}

function encodingOf(head: Buffer, label: string | undefined): string {
  const start = head.toString('hex', 0, HEAD_BYTES)
  for (const [pattern, kind, hint] of NOT_TEXT)
    if (pattern.test(start)) throw new KvError('BadRequest', `the input is ${kind}`, { hint })
  const found = SIGNATURES.find(([pattern]) => pattern.test(start))?.[1]
  if (label === undefined) return found ?? 'utf-8'
  const named = canonicalName(label)
  if (found === undefined || found === named) return named
  throw new KvError('BadRequest', `the input is in ${found.toUpperCase()}, not ${label}`, { hint: 'remove --encoding' })
}

function canonicalName(label: string): string {
  try {
    return new TextDecoder(label).encoding
  } catch (cause) {
    throw new KvError('BadRequest', `unknown encoding ${quoted(label)}`, {
      hint: 'use a name such as windows-1252, iso-8859-2, macintosh or shift_jis',
      cause,
    })
  }
}
