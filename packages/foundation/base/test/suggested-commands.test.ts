import { execFileSync } from 'node:child_process'
import { expect, test } from '@jest/globals'
import { shellWord } from '../src/index.ts'

test.each(['n1', '', "it's/#", 'a b', '$HOME', '`echo a`', '*'])('a shell reads the word %j back', (text) => {
  expect(execFileSync('sh', ['-c', `printf '[%s]' ${shellWord(text)}`], { encoding: 'utf8' })).toBe(`[${text}]`)
})
