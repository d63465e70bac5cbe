import { expect, test } from '@jest/globals'
import { Cipher } from '../src/cipher.ts'

test('a blank entry, as from an unset variable, is no key', () => {
  const packet = Buffer.from('a packet')
  const cipher = new Cipher('real, ')
  expect(cipher.decrypt(new Cipher('real').encrypt(packet))).toEqual(packet)
  expect(cipher.decrypt(new Cipher(' ').encrypt(packet))).toBeFalsy()
})
