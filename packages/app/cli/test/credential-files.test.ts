import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, test } from '@jest/globals'
import { clientCredentials } from '../src/security/client-credentials.ts'
import { passwordOf } from '../src/security/read-password.ts'

const directory = mkdtempSync(join(tmpdir(), 'base-kv-credentials-'))
afterAll(() => rmSync(directory, { recursive: true }))

test('a token file may hold a copied header, but not UTF-16', async () => {
  const tokenFile = join(directory, 'token')
  writeFileSync(tokenFile, '\ufeffBearer t0k\r\n')
  expect(await clientCredentials({ tokenFile })).toEqual({ token: 't0k' })
  writeFileSync(tokenFile, '\ufefft0k\r\n', 'utf16le')
  await expect(clientCredentials({ tokenFile })).rejects.toThrow('is not UTF-8 text')
})

test('a password loses only what an editor adds', () => {
  expect(String(passwordOf(Buffer.from('\ufeff sé \r\n'), 'f'))).toBe(' sé ')
  expect([...passwordOf(Buffer.from([0xe9, 0x00]), 'f')]).toEqual([0xe9, 0x00])
  expect(() => passwordOf(Buffer.from('\ufeffsecret', 'utf16le'), 'f')).toThrow('UTF-16')
})
