import { invalid } from './record.ts'

/**
 * Joining text files on Windows leaves invisible characters, which must not end up in a key or value.
 * @throws KvError BadRequest
 */
export function refuseJoinMarks(place: string, line: string): void {
  const hint = 'if several files were joined, import them one at a time'
  if (line.startsWith('\ufeff')) throw invalid(place, 'the line starts with a byte order mark', hint)
  if (line.endsWith('\u001a')) throw invalid(place, 'the line ends with the end-of-file mark Ctrl-Z', hint)
}
