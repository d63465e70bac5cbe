/** Keeps text from users, such as MQTT client IDs, from acting on a terminal or forging lines and columns. */

/** Control characters, line separators, and the bidirectional overrides that reorder the text after them. */
const CONTROLS = /[\p{Cc}\u2028-\u202e\u2066-\u2069]/gu

const escaped = (character: string): string => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`

/** For one cell or line. Controls become `\uXXXX`. */
export const escapeControls = (text: string): string => text.replaceAll(CONTROLS, escaped)

/** For finished output: keeps newlines and tabs. Inside a JSON or double-quoted YAML string, the value is unchanged. */
export const escapeOutput = (text: string): string =>
  text.replaceAll(CONTROLS, (found) => (found === '\n' || found === '\t' ? found : escaped(found)))

const SHORT_ESCAPES: Readonly<Record<string, string>> = { '\n': '\\n', '\r': '\\r', '\t': '\\t' }

/** Like `escapeControls`, with `\n`, `\r` and `\t` for the controls that ordinary text contains. */
export const escapeText = (text: string): string =>
  text.replaceAll(CONTROLS, (found) => SHORT_ESCAPES[found] ?? escaped(found))
