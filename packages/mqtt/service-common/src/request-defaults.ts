/**
 * Encoded fields that the leader adds to a request before logging it. In protobuf the last occurrence of a field wins, so
 * prepended `defaults` apply only if the request omits them, and appended `always` fields override the request.
 */
export interface RequestDefaults {
  readonly defaults?: Uint8Array
  readonly always?: Uint8Array
}

const NOTHING = new Uint8Array(0)

/** @param message an encoded request of the same message type as the added fields */
export const withDefaults = (
  message: Uint8Array,
  { defaults = NOTHING, always = NOTHING }: RequestDefaults,
): Uint8Array => Buffer.concat([defaults, message, always])
