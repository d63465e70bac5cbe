import { createReadStream, statSync } from 'node:fs'
import { basename } from 'node:path'
import { KvError } from '@base-kv/base'
import { decodeText } from './decode-text.ts'
import type { Input } from './record.ts'

const KEPT_BYTES_MAX = 2 ** 30

/** @param path a file, a named pipe, or `-` for standard input */
export function openInput(path: string, encoding: string | undefined): Input {
  if (path === '-' || !isFile(path)) return pipeInput(readBytes(path), encoding)
  return { fileName: basename(path), text: () => decodeText(readBytes(path), encoding), stopKeeping() {} }
}

/** Keeps the data in memory, because it may hold secrets that a temporary file would leave on the disk. */
export function pipeInput(source: AsyncIterator<Buffer>, encoding: string | undefined): Input {
  const kept: Buffer[] = []
  let keptBytes = 0
  let isKeeping = true
  async function* bytes(): AsyncGenerator<Buffer> {
    yield* kept
    for (let next = await source.next(); !next.done; next = await source.next()) {
      if (isKeeping) {
        kept.push(next.value)
        keptBytes += next.value.length
      }
      if (keptBytes > KEPT_BYTES_MAX)
        throw new KvError('BadRequest', 'the piped input is larger than 1 GiB', {
          hint: 'save it, and import the file',
        })
      yield next.value
    }
  }
  return { fileName: undefined, text: () => decodeText(bytes(), encoding), stopKeeping: () => void (isKeeping = false) }
}

function isFile(path: string): boolean {
  try {
    return statSync(path).isFile()
  } catch (cause) {
    throw unreadable(path, cause)
  }
}

async function* readBytes(path: string): AsyncGenerator<Buffer> {
  try {
    yield* path === '-' ? process.stdin : createReadStream(path)
  } catch (cause) {
    throw unreadable(path, cause)
  }
}

const unreadable = (path: string, cause: unknown): KvError =>
  new KvError('BadRequest', `cannot read "${path}": ${(cause as Error).message}`, {
    hint: 'name a readable file, or - for standard input',
    cause,
  })
