import { KvError } from '@base-kv/base'
import { quoted } from './record.ts'

const HINT =
  'name its encoding, such as --encoding windows-1252, --encoding utf-16 or --encoding utf-16be; ' +
  'save any other text as UTF-8 and a workbook as "CSV UTF-8", and decompress an archive'

const BYTE_ORDER_MARKS = Object.entries({ 'utf-8': 'efbbbf', 'utf-16le': 'fffe', 'utf-16be': 'feff' })

/**
 * Decodes UTF-8 or the named encoding, and removes its byte order mark. An encoding is never guessed, because the same bytes
 * are valid in most of them.
 * @throws KvError BadRequest
 */
export async function* decodeText(input: AsyncIterable<Buffer>, encoding = 'utf-8'): AsyncGenerator<string> {
  const decoder = decoderOf(encoding)
  const refusal = (problem: string): KvError => new KvError('BadRequest', `the input ${problem}`, { hint: HINT })
  const decode = (bytes?: Buffer): string => {
    let text: string
    try {
      text = decoder.decode(bytes, { stream: bytes !== undefined })
    } catch {
      throw refusal(`is not valid ${encoding.toUpperCase()}`)
    }
    // UTF-16 without a byte order mark can be valid UTF-8.
    if (text.includes('\0')) throw refusal('contains zero bytes, as UTF-16 and binary files do')
    return text
  }
  let head = ''
  for await (const bytes of input) {
    if (head.length < 6) head += bytes.toString('hex', 0, 3)
    // Any bytes are valid in most other encodings, so the decoder would not notice.
    const [marked = decoder.encoding] = BYTE_ORDER_MARKS.find(([, mark]) => head.startsWith(mark)) ?? []
    if (marked !== decoder.encoding) {
      throw new KvError('BadRequest', `the input is in ${marked.toUpperCase()}, not ${encoding}`, {
        hint: `use --encoding ${marked}`,
      })
    }
    yield decode(bytes)
  }
  yield decode()
}

function decoderOf(encoding: string): InstanceType<typeof TextDecoder> {
  try {
    return new TextDecoder(encoding, { fatal: true })
  } catch (cause) {
    throw new KvError('BadRequest', `unknown encoding ${quoted(encoding)}`, {
      hint: 'use a name such as utf-16, windows-1252, iso-8859-2, macintosh or shift_jis',
      cause,
    })
  }
}
