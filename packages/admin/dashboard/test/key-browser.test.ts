import { expect, test } from '@jest/globals'
import fc from 'fast-check'
import { EventParser } from '../src/api/event-stream.ts'
import { bytesOf, draftBytes, draftOf } from '../src/browser/value-text.ts'

test('any value survives the editor, whose text area drops carriage returns', () => {
  const texts = ['a\r\nb', '\ufeffmark', 'a\u202eb', 'hex:00', ' \n\t', ''].map((text) => Buffer.from(text))
  fc.assert(
    fc.property(fc.oneof(fc.uint8Array(), fc.constantFrom(...texts)), (value) => {
      const { encoding, text } = draftOf(bytesOf(`hex:${Buffer.from(value).toString('hex')}`))
      expect([...draftBytes({ encoding, text: text.replace(/\r\n?/g, '\n') })!]).toEqual([...value])
    }),
  )
})

test('hex may contain white space, but no stray or missing digit', () => {
  const parsed = ['ff 0A\n', 'f', 'zz'].map((text) => draftBytes({ encoding: 'hex', text })?.join())
  expect(parsed).toEqual(['255,10', undefined, undefined])
})

test('events are parsed wherever the stream is divided', () => {
  const stream = 'retry: 1000\n\nid: a\n\nevent: ready\ndata: {}\n\nid: b\ndata: {"key":"data: \u2028"}\n\n'
  for (let at = 0; at < stream.length; at++) {
    const parser = new EventParser()
    expect([...parser.push(stream.slice(0, at)), ...parser.push(stream.slice(at))]).toEqual([
      { name: 'ready', data: '{}' },
      { name: 'message', data: '{"key":"data: \u2028"}' },
    ])
  }
})
