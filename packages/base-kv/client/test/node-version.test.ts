import { afterEach, expect, test } from '@jest/globals'
import { openClient } from '../src/internal.ts'

const pretend = (value: string): unknown => Object.defineProperty(process.versions, 'node', { value })
const { node } = process.versions
afterEach(() => void pretend(node))

function openOn(version: string): void {
  pretend(version)
  openClient({ endpoints: ['127.0.0.1:1'] }).close()
}

test.each(['18.20.8', '22.7.0', '25.20.0', '26.9.0'])('openClient refuses Node.js %s', (version) => {
  expect(() => openOn(version)).toThrow(expect.objectContaining({ code: 'BadConfig' }))
})

test.each(['26.15.0', '28.1.0'])('openClient accepts Node.js %s', (version) => {
  expect(() => openOn(version)).not.toThrow()
})
