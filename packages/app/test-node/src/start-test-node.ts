/**
 * The node runs in a worker thread, where a test runner's module loader, mocks and fake timers do not reach it. This file
 * runs under them, so it imports only Node's own modules.
 */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Worker } from 'node:worker_threads'

export interface TestNode {
  /** For the client option `endpoints`. */
  readonly endpoints: string[]
  /** Stops the node and deletes its data. It can be called again. */
  stop(): Promise<void>
  [Symbol.asyncDispose](): Promise<void>
}

/** Starts an empty cluster of one node in this process, on free local ports, and resolves once it serves every data call. */
export async function startTestNode(): Promise<TestNode> {
  const folder = mkdtempSync(join(tmpdir(), 'base-kv-node-'))
  const removeFolder = (): void => {
    process.off('exit', removeFolder)
    rmSync(folder, { recursive: true, force: true, maxRetries: 3 })
  }
  // The test runner's flags, such as its loaders, are not meant for the node.
  const thread = new Worker(new URL('node-thread.js', import.meta.url), { workerData: folder, execArgv: [] })
  process.on('exit', removeFolder)
  const exited = new Promise((resolve) => thread.once('exit', resolve)).then(removeFolder)
  const address = await new Promise<string>((resolve, reject) => {
    // After the start, the error has no listener, and so fails the test run instead of passing for an outage.
    thread.once('error', reject).once('message', (message: string) => {
      thread.off('error', reject)
      resolve(message)
    })
  }).catch(async (thrown: unknown) => {
    await exited
    throw thrown
  })
  // A node that a test has not stopped must not keep the process alive.
  thread.unref()
  const stop = (): Promise<void> => {
    thread.ref()
    thread.postMessage('stop')
    return exited
  }
  return { endpoints: [address], stop, [Symbol.asyncDispose]: stop }
}
