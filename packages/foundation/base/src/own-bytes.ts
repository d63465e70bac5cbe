/**
 * Copies bytes that are kept. A decoded field is a view on its whole message, and a small `Buffer` is a view on a 64 KiB
 * block of Node.js's pool. Either keeps all of that memory alive.
 */
export const ownBytes = (view: Uint8Array): Uint8Array<ArrayBuffer> => new Uint8Array(view)
