/** JSON whose numbers keep the digits with which they were written, such as `1.10` or a 64-bit ID. */
import type { JsonObject } from './json-cursor.ts'
import { invalid } from './record.ts'

/**
 * @param text a valid JSON object
 * @returns the object, in which each number is a `JSON.rawJSON`
 * @throws KvError BadRequest
 */
export function parseExact(place: string, text: string): JsonObject {
  try {
    return JSON.parse(text, (_name, value: unknown, context?: { source?: string }) =>
      typeof value === 'number' ? JSON.rawJSON(context?.source ?? '') : value,
    ) as JsonObject
  } catch {
    // A reviver recurses, so the stack limits the depth.
    throw invalid(place, 'the JSON is nested too deeply', 'encode the value as a string')
  }
}

/** @returns the text of a string or an exact number, and undefined for anything else */
export function scalarText(json: unknown): string | undefined {
  if (typeof json === 'string') return json
  return JSON.isRawJSON(json) ? json.rawJSON : undefined
}
