/** Reads a password from standard input, which keeps it out of the shell history and the process list. */
import { createInterface } from 'node:readline'
import { Writable } from 'node:stream'
import { KvError } from '@base-kv/base'

/** MQTT's limit. */
const BYTES_MAX = 65_535

/**
 * Prompts twice on a terminal; otherwise takes the input without its final newline.
 * @throws KvError BadRequest, Cancelled
 */
export async function readPassword(): Promise<Buffer> {
  const password = process.stdin.isTTY ? await prompt() : await readInput()
  if (password.length > 0 && password.length <= BYTES_MAX) return password
  throw new KvError('BadRequest', `the password must have 1 to ${BYTES_MAX} bytes`, {
    hint: 'type it at the prompt, or pipe it to standard input',
  })
}

async function readInput(): Promise<Buffer> {
  let bytes = Buffer.alloc(0)
  for await (const chunk of process.stdin) {
    bytes = Buffer.concat([bytes, chunk as Buffer])
    if (bytes.length > BYTES_MAX + 5) break
  }
  return passwordOf(bytes, 'standard input')
}

/**
 * The bytes of a file without what an editor adds: a byte order mark and a final newline.
 * @throws KvError BadRequest
 */
export function passwordOf(content: Buffer, source: string): Buffer {
  const bytes = content.toString('latin1')
  if (/^(?:\xff\xfe|\xfe\xff)/.test(bytes) && bytes.includes('\0'))
    throw new KvError('BadRequest', `the password in ${source} is UTF-16 text`, { hint: 'save it as UTF-8' })
  return Buffer.from(bytes.replace(/^\xef\xbb\xbf/, '').replace(/\r?\n$/, ''), 'latin1')
}

async function prompt(): Promise<Buffer> {
  const hidden = new Writable({ write: (_chunk, _encoding, done) => done() })
  const terminal = createInterface({ input: process.stdin, output: hidden, terminal: true, historySize: 0 })
  const lines = terminal[Symbol.asyncIterator]()
  const ask = async (question: string): Promise<string> => {
    process.stderr.write(question)
    const line = await lines.next()
    process.stderr.write('\n')
    if (line.done) throw new KvError('Cancelled', 'interrupted', { hint: 'nothing was changed' })
    if (line.value.includes('\ufffd'))
      throw new KvError('BadRequest', 'the terminal did not send UTF-8', {
        hint: 'pipe the password to standard input',
      })
    return line.value
  }
  try {
    const password = await ask('Password: ')
    if (password === (await ask('Repeat it: '))) return Buffer.from(password)
    throw new KvError('BadRequest', 'the passwords differ', { hint: 'run the command again' })
  } finally {
    terminal.close()
  }
}
