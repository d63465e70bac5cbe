/** The parsing that the configuration, access and users files share. */
import { type Document, LineCounter, parseDocument, type YAMLError } from 'yaml'

interface YamlPosition {
  readonly line: number
  readonly column: number
}

export interface ParsedYaml {
  readonly document: Document.Parsed
  /** The text that the offsets in `document` refer to. */
  readonly text: string
  positionAt(offset: number): YamlPosition
  /** Words one of the document's errors or warnings for a user. */
  explain(error: YAMLError): { readonly offset: number; readonly problem: string; readonly hint: string }
}

/** @param schema with `failsafe` every scalar is a string, so the name or prefix 007 stays "007" */
export function parseYaml(given: string, schema?: 'failsafe'): ParsedYaml {
  // The parser does not end a line at a lone CR, so a comment would hide the keys after it.
  const text = given.replace(/^\ufeff/, '').replaceAll(/\r\n?/g, '\n')
  const lineCounter = new LineCounter()
  return {
    document: parseDocument(text, { ...(schema && { schema }), prettyErrors: false, lineCounter }),
    text,
    positionAt(offset) {
      const { line, col } = lineCounter.linePos(offset)
      return { line, column: col }
    },
    explain({ code, message, pos: [offset] }) {
      if (code === 'DUPLICATE_KEY') {
        const key = /^["']?([^"':\n]*)/.exec(text.slice(offset))?.[1]?.trim()
        return { offset, problem: `duplicate key "${key}"`, hint: 'keep one of the two' }
      }
      if (code === 'MULTIPLE_DOCS')
        return { offset, problem: 'a second document begins here', hint: 'use a single YAML document, without ---' }
      return { offset, problem: `this is not valid YAML: ${message}`, hint: 'fix the syntax at this position' }
    },
  }
}
