import { Readable } from 'node:stream'
import { describe, expect, test } from '@jest/globals'
import * as fc from 'fast-check'
import { KvError } from '@base-kv/base'
import { pipeInput } from '../src/import/input.ts'
import type { ReadFlags } from '../src/import/record.ts'
import { openSource } from '../src/import/source.ts'

type Content = string | Buffer
type Flags = ReadFlags & { readonly fileName?: string }

function open(content: Content, { fileName, ...flags }: Flags, chunkBytes: number, late: string[] = []) {
  const bytes = Buffer.from(content)
  const chunks = Array.from({ length: Math.ceil(bytes.length / chunkBytes) }, (_, i) =>
    bytes.subarray(i * chunkBytes, (i + 1) * chunkBytes),
  )
  const input = pipeInput(Readable.from(chunks)[Symbol.asyncIterator](), flags.encoding)
  return openSource({ ...input, fileName }, flags, (warning) => late.push(warning))
}

/** @returns each record as `key=value`, followed by `@ttlMs` if it expires, and then the warnings */
async function read(content: Content, flags: ReadFlags, chunkBytes = 65_536): Promise<string[]> {
  const late: string[] = []
  const { chunks, summary } = await open(content, flags, chunkBytes, late)
  const found: string[] = []
  for await (const chunk of chunks)
    for (const { key, value, ttlMs } of chunk)
      found.push(`${Buffer.from(key).toString()}=${Buffer.from(value).toString()}${ttlMs ? `@${ttlMs}` : ''}`)
  return [...found, ...(summary?.warnings ?? []), ...late]
}

function accepts(common: Flags, cases: [Content, (string | RegExp)[], Flags?][]): void {
  for (const [content, expected, flags] of cases) {
    test(`reads ${JSON.stringify([String(content), flags])}`, async () => {
      const matchers = expected.map((one) => (typeof one === 'string' ? one : expect.stringMatching(one)))
      for (const chunkBytes of [1, 1_000])
        expect(await read(content, { ...common, ...flags }, chunkBytes)).toEqual(matchers)
    })
  }
}

/** By default, the refusal must come before the first record is handed over for writing. */
function refuses(common: ReadFlags, cases: [Content, RegExp, Flags?][], run: typeof open | typeof read = open): void {
  for (const [content, expected, flags] of cases) {
    test(`refuses ${JSON.stringify([String(content), flags])}`, async () => {
      for (const chunkBytes of [1, 1_000]) {
        const error: unknown = await run(content, { ...common, ...flags }, chunkBytes).catch(
          (thrown: unknown) => thrown,
        )
        expect(error).toMatchObject({ code: 'BadRequest' })
        expect(error instanceof KvError && `${error.message}; ${error.hint}`).toMatch(expected)
      }
    })
  }
}

describe("base-kv's own format", () => {
  const A = '{"key":"a","value":"hex:31"}'
  const TRICKY = JSON.stringify({ key: 'ü"],{\\', value: '}', ttlMs: 5_000 }, null, 2)
  accepts({}, [
    ['', []],
    ['[ ]\n', []],
    [`\ufeff${A}\r\n\r\n\ufeff${A}`, ['a=1', 'a=1']],
    [A, ['a=hex:31'], { literal: true }],
    [`${TRICKY}\n${A}`, ['ü"],{\\=}@5000', 'a=1']],
    [`\ufeff \r\n[\n${TRICKY},\n${A}\n]\n`, ['ü"],{\\=}@5000', 'a=1']],
  ])
  refuses(
    {},
    [
      [`[${A}`, /the input ends/],
      ['[{"a":"]}]', /not closed/],
      [`${A}\n{"key":"b"\n${A}`, /line 2: .*not closed/],
      [`[${A},\n]`, /line 1: .*trailing comma/],
      [`[,${A}]`, /extra comma/],
      [`[${A},,${A}]`, /extra comma/],
      [`[${A}]\n[${A}]`, /line 2: text follows/],
      [`[${TRICKY},\n{"key":"b"}]`, /line 6, item 2: "value" is missing/],
      ['key,value', /--from csv/],
      ['{"key":"a","value":"","expiresAt":"2030-01-31T12:00:00"}', /line 1: "expiresAt" must be a time/],
      ['{"key":"a","value":"","expiresAt":1900000000}', /line 1: "expiresAt" must be a time/],
      ['{\n"port": 1\n}', /--from json/],
      ['[{"key":"YQ==","value":"","mod_revision":2}]', /etcd's base64/],
      ['[{"Key":"a","Value":"","ModifyIndex":2}]', /Consul's base64/],
      [A, /--delimiter applies only to the csv format/, { delimiter: ';' }],
    ],
    read,
  )

  test('a pipe is written as it arrives', async () => {
    const { chunks } = await open(`${`${A}\n`.repeat(1_024)}invalid`, {}, 1_000)
    expect((await chunks[Symbol.asyncIterator]().next()).value).toHaveLength(1_024)
  })
})

describe('the choice of the format', () => {
  const ENTRY = '{"key":"a","value":"1"}'
  accepts({}, [
    ['key,value\na,1', ['a=1'], { fileName: 'A.CSV' }],
    ['{id},1', ['{id}=1'], { fileName: 'a.csv', header: 'none' }],
    ['a\t1,5', ['a=1,5'], { fileName: 'a.tsv', header: 'none' }],
    ['a=1', ['a=1'], { fileName: 'prod.env' }],
    ['a=1', ['a=1'], { fileName: '.env.local' }],
    ['a=1', ['a=1'], { fileName: 'a.csv', from: 'env' }],
    [ENTRY, ['key=a', 'value=1'], { from: 'json' }],
    ['{"kvs":[]}', ['kvs=[]'], { from: 'json', nested: 'json' }],
    [ENTRY, ['a=1'], { fileName: 'export.csv' }],
  ])
  refuses({}, [['{"key":"YQ==","mod_revision":2,"value":"MQ=="}', /etcd/, { fileName: 'a.json' }]], read)
  accepts({ fileName: 'a.json' }, [
    ['{"key":"a","value":"1","host":"db"}', ['key=a', 'value=1', 'host=db']],
    ['{"key":"a","value":"1","count":2}', ['key=a', 'value=1', 'count=2']],
    [ENTRY, ['a=1']],
    ['', []],
    ['[]', []],
    ['{"key":"a","value":"true"}', ['a=true']],
    ['{"title":"Shop","message":"Open"}', ['title=Shop', 'message=Open']],
    ['{"header":"revision"}', ['header=revision']],
    ['[{"key":"a","flags":0,"value":"MQ=="}]', ['a=1']],
    ['{"kvs":[{"key":"YQ==","value":"MQ=="}]}', ['a=1']],
  ])
})

describe('encodings', () => {
  const utf16 = (mark: string) => Buffer.from(`${mark}a=ü😀\r\n`, 'utf16le')
  const ANSI = Buffer.from('a=1\nM\xfcller=\x80', 'latin1')
  accepts({ from: 'env' }, [
    ['\ufeffa=ü😀\r\n', ['a=ü😀']],
    [utf16('\ufeff'), ['a=ü😀'], { encoding: 'utf-16' }],
    [utf16('\ufeff').swap16(), ['a=ü😀'], { encoding: 'utf-16be' }],
    [utf16(''), ['a=ü😀'], { encoding: 'utf-16' }],
    [ANSI, ['a=1', 'Müller=€'], { encoding: 'windows-1252' }],
  ])
  refuses({ from: 'env' }, [
    [ANSI, /not valid UTF-8.*--encoding windows-1252/],
    [Buffer.from('a=€').subarray(0, -1), /not valid UTF-8/],
    [utf16('\ufeff'), /--encoding utf-16/],
    [utf16('\ufeff').swap16(), /in UTF-16BE, not utf-16; use --encoding utf-16be/, { encoding: 'utf-16' }],
    [Buffer.from('a=1', 'utf16le'), /zero bytes.*--encoding utf-16/],
    [utf16('\ufeff'), /in UTF-16LE, not windows-1252/, { encoding: 'windows-1252' }],
    ['\ufeffa=1', /is in UTF-8/, { encoding: 'windows-1252' }],
    ['a=1', /unknown encoding/, { encoding: 'ansi' }],
    ['PK\x03\x04\x14\x00', /workbook/],
  ])
})

describe('etcd', () => {
  const HEADER = '"header":{"cluster_id":7235441753785628482,"revision":6,"raft_term":2}'
  const response = (kvs: string, end = '') => `{${HEADER},"kvs":[${kvs}]${end}}\n`
  const A = '{"key":"YQ==","create_revision":4,"mod_revision":4,"version":1,"value":"aGV4OjAw"}'
  const EMPTY = '{"key":"Yg==","version":1}'
  const LEASED = response('{"key":"Yw==","value":"MQ==","lease":5994470075258364425}')
  accepts({}, [
    [response(`${A},${EMPTY}`, ',"count":2'), ['a=hex:00', 'b=']],
    [JSON.stringify({ count: '1', kvs: [JSON.parse(A)] }, null, 2), ['a=hex:00']],
    [`{${HEADER}}`, []],
    [response(EMPTY), ['b='], { emptyValues: true }],
    [response(A) + LEASED, ['a=hex:00', /line 2, item 1: .*skipped/], { leased: 'skip' }],
    [response(A) + LEASED, ['a=hex:00', 'c=1@60000'], { leased: '1m' }],
    [LEASED, ['c=1'], { leased: 'permanent' }],
  ])
  refuses({}, [
    [LEASED, /"c" has a lease.*--leased/],
    [LEASED, /skip or permanent/, { leased: 'keep' }],
    [response(A, ',"more":true,"count":4'), /only 1 of 4 keys.*--limit/],
    [`{${HEADER},"count":4}`, /--count-only/],
    [response(EMPTY), /--keys-only/],
    [response('{"key":"\\\\x61"}'), /"key" is not base64/],
    [response(A).slice(0, -2), /the input ends/],
    [`{${HEADER},"members":[]}`, /unknown field "members"/],
    ['', /not an etcd export/, { from: 'etcd' }],
  ])
})

describe('Consul', () => {
  const entries = (...all: object[]) =>
    JSON.stringify(
      all.map((one) => ({ key: 'a', flags: 0, value: 'MQ==', ...one })),
      null,
      '\t',
    )
  accepts({}, [
    [entries({ key: 'app/', value: '' }, { key: 'hex:6b' }), ['app/=', 'hex:6b=1']],
    [entries({ flags: 42 }, { key: 'b', flags: 1 }), ['a=1', 'b=1', /line 2, item 1 and 1 more: .*flags/]],
    [entries({ flags: undefined }), ['a=MQ==', /--from consul/]],
    [entries({ flags: undefined }), ['a=MQ==', /--from consul/], { fileName: 'consul.json' }],
    [entries({ flags: undefined }), ['a=MQ=='], { from: 'jsonl' }],
    [entries({ flags: undefined }, { flags: undefined, value: 'a b' }), ['a=MQ==', 'a=a b']],
    [entries({ flags: undefined }), ['a=1'], { from: 'consul' }],
  ])
  refuses({}, [
    [entries({}, { value: 'plain text' }), /line 7, item 2: "value" is not base64/],
    [entries({}, { value: undefined }), /"value" is missing/],
    [entries({}, { namespace: 'team' }), /several namespaces/],
  ])
})

describe('a JSON object', () => {
  const NESTED = '{"a":{"b":1.0,"c":{}},"d":[1e3],"e":null}'
  accepts({ from: 'json' }, [
    ['{"a":12345678901234567890,"b":1.10,"c":-0,"d":1E400}', ['a=12345678901234567890', 'b=1.10', 'c=-0', 'd=1E400']],
    ['{\r\n "__proto__" : true,\r\n "b": "hex:\\u00fc"\r\n}', ['__proto__=true', 'b=hex:ü']],
    [NESTED, ['a={"b":1.0,"c":{}}', 'd=[1e3]', 'e=null'], { nested: 'json' }],
    [NESTED, ['a/b=1.0', 'a/c={}', 'd=[1e3]', 'e=null'], { nested: 'flatten' }],
  ])
  refuses({ from: 'json' }, [
    [NESTED, /"a" is an object.*--nested/],
    ['{"a":null}', /"a" is null/],
    ['{"a":1,\n"\\u0061":2}', /line 2: the key "a" has another value on line 1/],
    ['{"a/b":1,"a":{"b":2}}', /another value/, { nested: 'flatten' }],
    ['{"a":007}', /invalid JSON/],
    ['{"a":"\\ud800"}', /not valid Unicode/],
    ['{\n// note\n"a":1}', /line 2: .*comments/],
    ['{"a":1}\n{"b":2}', /text follows/],
  ])
})

describe('.env', () => {
  accepts({ from: 'env' }, [
    ['# note\r\n\r\nexport A = 1 # note\r\nB=\r\nC=x=y z', ['A=1', 'B=', 'C=x=y z']],
    [`A="x\\ny#"\nB='C:\\new\\' # it's\nC="1\nD=2"`, ['A=x\ny#', 'B=C:\\new\\', 'C=1\nD=2', /line 1: .*line break/]],
    ['A=`it\'s`\nB="1\\r\\n2"', ["A=it's", 'B=1\r\n2', /line 2: .*line break/]],
    ...['1;', '1 B=2', 'x\\'].map((value): [string, (string | RegExp)[]] => [`A=${value}`, [`A=${value}`, /a shell/]]),
    ['app/key=base64:MQ==\n__proto__=1', ['app/key=base64:MQ==', '__proto__=1']],
    ["A='$B'\nC=$B", ['A=$B', 'C=$B', /^line 2: .*not expanded/]],
  ])
  refuses({ from: 'env' }, [
    ['A="1\n2"\nB', /line 3: expected NAME=value/],
    ['MY KEY=1', /expected NAME=value/],
    ['A=pass#word', /has a #/],
    ['A=#fff', /has a #/],
    ['A="C:\\repos\\node"', /backslash/],
    ['A="..\\node_modules"', /backslash/],
    ['A="build\\release"', /backslash/],
    ['A=`pwd`', /backticks/],
    [Buffer.concat([Buffer.from('A=1\n'), Buffer.from('B=2\n', 'utf16le')]), /zero bytes, as UTF-16/],
    ['A=1\nB=2\x1a', /line 2: .*Ctrl-Z/],
    ['A="1\nB=2', /line 1: .*no closing quote/],
    ['A="1\nB="2"', /line 1: .*no closing quote/],
    ['A="say \\"hi\\""', /backslash/],
    ['A=x \\\n-Db=1', /line continuation/],
    ['A=1\nA=2', /line 2: .*another value on line 1/],
  ])
})

describe('CSV', () => {
  accepts({ from: 'csv' }, [
    ['', []],
    ['\ufeffKey;Value\r\n\r\na;1,5\r\n;\r\nb;007\nc;\rd;hex:00', ['a=1,5', 'b=007', 'c=', 'd=hex:00']],
    ['value\tkey\n{"x":1,"y":2}\ta', ['a={"x":1,"y":2}']],
    ['sep=:\nkey:value\na:1', ['a=1']],
    ['#TYPE Entry\n"Name","Value"\n"a","x ""y""\r\nz"', ['a=x "y"\r\nz', /line 1: a title/]],
    ['key, value\na, "1,2"\nb, 3', ['a=1,2', 'b=3']],
    ['"key", "value"\n"a", "1"', ['a=1']],
    ['key,value\na, 1', ['a= 1', /white space/]],
    ['key,value\na,1,\nkey,value\nb,2', ['a=1', 'b=2', /repeated header/]],
    [',key,note,value,ttlMs\n0,a,x,1,5000\n1,b,,2,', ['a=1@5000', 'b=2', /not imported: "note"$/]],
    ['a,1\nb,x;y', ['a=1', 'b=x;y', /no header was found/]],
    ['DB_HOST,localhost\nMODE,value', ['DB_HOST=localhost', 'MODE=value', /no header was found.*--header 1/]],
    ['EMPTY,\nname,x', ['EMPTY=', 'name=x', /no header was found/]],
    ['app/mode,value', ['app/mode=value', /no header was found/]],
    ['Setting,Value\nmotd,hello', ['motd=hello', /"Setting" is taken as the header/]],
    ['Key,Text\na,b', ['a=b', /taken as the header/]],
    ['Text,Key\nb,a', ['a=b'], { header: '1' }],
    ['Report;\nSetting;Value\na;1,5', ['a=1,5', /line 2: .*header/, /line 1: a title/]],
    ['colour,red', ['colour=red'], { header: 'none' }],
    ['Date,today\nSetting,Content\na,1', ['a=1'], { header: '2' }],
    ['Price,SKU\n1,a', ['a=1'], { keyColumn: 'sku' }],
    ['x,1,a', ['a=1'], { header: 'none', keyColumn: '3', valueColumn: '2' }],
    ['a;1,5', ['a=1,5'], { header: 'none', delimiter: ';' }],
  ])
  refuses({ from: 'csv' }, [
    ['key,value\na,1\n\ufeffb,2', /line 3: .*byte order mark/],
    ['key,value\na,1\x1a', /line 2: .*Ctrl-Z/],
    ['| key | value |\n|---|:--|\n| a | 1 |', /line 2: .*Markdown/],
    ['value,high\nb,low', /header or data/],
    ['Text,Key\nHello,greeting', /header or data/],
    ['Setting,Value,Note', /3 columns.*"Setting"/],
    ['Report\na,1', /line 1: .*too few cells/],
    ['a,1\nkey,value', /line 1: .*above the header.*--header 2/],
    ['a;1,5\nb;2,5', /could be "," or ";".*--delimiter/],
    ['a\nb', /only one column/],
    ['a,1,2', /3 columns.*--key-column/],
    ['key,value,value', /two columns are named "value"/],
    ['key,value', /no column "sku"/, { keyColumn: 'sku' }],
    ['key,value', /line 3: no row starts/, { header: '3' }],
    ['key,value\r\na,"1\r\n2"\r\nb,1,5', /line 4: the row has 3 cells/],
    ['key,value,note\na,1,5,', /line 2: the row has 4 cells/],
    ['key,value\na', /line 2: .*too few cells/],
    ['key,value\n,1', /line 2: the key is empty/],
    ['key,value\na,"1\nb,2', /line 2: .*not closed/],
    ['key,value\na,"1\nb,"2"', /line 2: .*not closed/],
    ['key,value\na,1\na,1\na,2', /line 4: .*another value on line 2/],
    ['key,value,ttlMs\na,1,\na,1,5000', /line 3: .*another TTL on line 2/],
    ['key,value,ttlMs\na,1,soon', /line 2: "ttlMs"/],
  ])
})

describe('a value that is not a string', () => {
  const LINES = '{"key":"a","value":{"n": 1.10, "s":"hex:00"}}\n{"key":12345678901234567890,"value":[1E400,true]}'
  const STORED = ['a={"n":1.10,"s":"hex:00"}', '12345678901234567890=[1E400,true]']
  accepts({}, [
    [LINES, STORED],
    [LINES, STORED, { fileName: 'a.json' }],
    ['[{"value":-0,"key":"a","ttlMs":5000},{"key":"b","value":false}]', ['a=-0@5000', 'b=false']],
    ['{"key":"a","value":{"b":1}}', ['key=a', 'value/b=1'], { fileName: 'a.json', nested: 'flatten' }],
  ])
  refuses({ fileName: 'a.jsonl' } as Flags, [['{"key":"a","value":null}', /line 1: "value" is null/]])
})

describe('JSON records', () => {
  const ADA = '{"id":12345678901234567890,"price":1.10,"tags":["ü",null],"__proto__":{}}'
  const BOB = '{"id":"hex:62","ttlMs":5000}'
  const STORED = [`12345678901234567890=${ADA}`, `hex:62=${BOB}`]
  accepts({ keyField: 'id' }, [
    ['[]', []],
    [`[${ADA},${BOB}]`, STORED],
    [`\ufeff[\r\n  ${ADA.replaceAll(',', ',\r\n    ')},\r\n  ${BOB}\r\n]`, STORED, { fileName: 'a.json' }],
    [`${ADA}\n\n${BOB}\n`, STORED, { fileName: 'a.json' }],
    [`${ADA}\n${BOB}`, STORED, { from: 'json' }],
    ['{"id":1.0}', ['1.0={"id":1.0}']],
    ['{"key":"a","flags":0,"value":"MQ=="}', ['a={"key":"a","flags":0,"value":"MQ=="}'], { keyField: 'key' }],
    ['{"_id":{"$oid":"a"}}', ['a={"_id":{"$oid":"a"}}'], { keyField: '_id.$oid' }],
    ['{"a":{"b":1},"a.b":2}', ['2={"a":{"b":1},"a.b":2}'], { keyField: 'a.b' }],
  ])
  refuses({ keyField: 'id' }, [
    [`[${ADA},\n{"ID":1,"name":""}]`, /line 2, item 2: .*no field "id".*--key-field.*"ID", "name"/],
    [`${ADA}\n{"id":null}`, /line 2: the field "id" is not a string or a number/],
    ['{"id":{"$oid":"a"}}', /--key-field.*"id.\$oid"/],
    ['{"id":1}', /no field "id.rawJSON"/, { keyField: 'id.rawJSON' }],
    ['{"id":1}', /no field "constructor"/, { keyField: 'constructor' }],
    ['{"id":""}', /the key is empty/, { prefix: 'user/' }],
    ['{"id":1,"id":2}', /appears twice/],
    [`{"total":1,"users":[${ADA}]}`, /in the array "users"/],
    [`{"ada":${ADA},"bob":${BOB}}`, /replace --key-field with --from json --nested json/],
    [`[${ADA},1]`, /item 2: not a JSON object/],
    ['{"id":1}\n{"id":"1"}', /line 2: the key "1" has another value on line 1.*--last-wins/],
    ['id,name\n1,Ada', /--from csv/],
    ['A=1', /--key-field does not apply to the env format/, { fileName: '.env' }],
  ])
  describe('without --key-field', () => {
    for (const fileName of ['a.json', 'a.jsonl']) {
      const contents = [`[${ADA}]`, `${ADA}\n${BOB}`, `${BOB}\n${BOB}`]
      refuses(
        {},
        contents.map((content) => [content, /--key-field/, { fileName }]),
      )
    }
  })

  test('a record that is nested too deeply is named', async () => {
    const record = `{"id":1,"a":${'['.repeat(100_000)}${']'.repeat(100_000)}}`
    await expect(read(record, { keyField: 'id' })).rejects.toThrow(/^line 1: .*nested too deeply/)
  })
})

describe('CSV rows as JSON', () => {
  accepts({ from: 'csv', keyField: 'id' }, [
    [
      'Name,ID,2024\n"A, ""B""",007,1.10\nC,8,',
      ['007={"Name":"A, \\"B\\"","ID":"007","2024":"1.10"}', '8={"Name":"C","ID":"8","2024":""}'],
    ],
    ['People;;\r\nid;value;ttlMs;\r\n1;a,b;5;\r\n', ['1={"id":"1","value":"a,b","ttlMs":"5"}', /a title/]],
    ['id, name\n1, Ada', ['1={"id":"1","name":"Ada"}']],
    [',id,name\n0,1,Ada', ['1={"id":"1","name":"Ada"}', /column 1 has no name/]],
    ['ID,id\na,b', ['b={"ID":"a","id":"b"}']],
    ['2,1\na,b', ['b={"2":"a","1":"b"}'], { keyField: '1' }],
  ])
  refuses({ from: 'csv', keyField: 'id' }, [
    ['sku,name\n1,Ada', /line 1: there is no column "id".*--key-field one of "sku", "name"/],
    ['id,a,a\n1,2,3', /two columns are named "a"/],
    ['id,a,b\n1,2', /line 2: .*too few cells/],
    ['id,a,b\n1,2,5,', /line 2: the row has 4 cells/],
    ['id,a\n1,2\n1,3', /line 3: .*on line 2.*--last-wins/],
    ['| id | a |\n|---|---|\n| 1 | 2 |', /Markdown/],
    ['1,Ada', /needs a header/, { header: 'none' }],
    ['id,a,b\n1,2,3', /--key-field/, { keyField: undefined, keyColumn: 'id' } as never],
  ])
})

describe('the options of every format', () => {
  accepts({}, [
    ['A=1', ['app/A=1'], { from: 'env', prefix: 'app/' }],
    ['{"key":"hex:62","value":"x"}', ['ab=x'], { prefix: 'hex:61' }],
    ['A=1', ['hex:61A=1'], { from: 'env', prefix: 'hex:61', literal: true }],
    ['A=1\nA=2', ['A=1', 'A=2'], { from: 'env', lastWins: true }],
  ])

  test('the prefix counts towards the size of a key', async () => {
    await expect(read('A=1', { from: 'env', prefix: 'x'.repeat(16_384) })).rejects.toThrow(/line 1: the key has more/)
  })
})

test('any text survives CSV and JSON', async () => {
  const text = fc.string({ unit: fc.constantFrom(...Array.from('a,;\t"\\\r\n {}[]:ü😀')) })
  const property = fc.property(fc.array(text), fc.constantFrom(',', ';', '\t'), async (values, delimiter) => {
    const pairs = values.map((value, at) => [`k${at}`, value])
    const expected = pairs.map((pair) => pair.join('='))
    const cell = (one: string) =>
      /["\r\n]/.test(one) || one.includes(delimiter) ? `"${one.replaceAll('"', '""')}"` : one
    const csv = [['key', 'value'], ...pairs].map((pair) => pair.map(cell).join(delimiter)).join('\r\n')
    expect((await read(csv, { from: 'csv' }, 7)).slice(0, pairs.length)).toEqual(expected)
    expect(await read(JSON.stringify(Object.fromEntries(pairs)), { from: 'json' }, 7)).toEqual(expected)
  })
  await fc.assert(property, { seed: 1 })
})

test('a second value is found among many keys, and an equal one is accepted', async () => {
  const lines = Array.from({ length: 600 }, (_, at) => `k${at}=${at}\n`).join('')
  await expect(read(`${lines}${lines}k6=x`, { from: 'env' })).rejects.toThrow(/^line 1201: .* on line 7$/)
})
