/** What the current test file has started and not yet closed. A test that times out never reaches its own cleanup. */
export const openResources = new Set<AsyncDisposable>()

export async function closeOpenResources(): Promise<void> {
  for (const resource of [...openResources].reverse()) await resource[Symbol.asyncDispose]()
}
