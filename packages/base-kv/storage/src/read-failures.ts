/**
 * Stops the store at the first read that fails with an I/O error, as a failed write does. No caller can then act on half
 * a result, and a leader whose disk cannot be read does not keep its ranges from healthy voters.
 */
import { KvError } from '@base-kv/base'
import type { Engine, EngineIterator, EngineView, LogEngine } from './engine.ts'
import type { Poison } from './poison.ts'

/** Reports an error and rethrows it. */
type Fail = (thrown: unknown) => never

export function stopOnFailedReads(
  { log, data }: { readonly log: LogEngine; readonly data: Engine },
  poison: Poison,
): { readonly log: LogEngine; readonly data: Engine } {
  let isClosed = false
  const close = (engine: Engine | LogEngine): Promise<void> => {
    isClosed = true
    return engine.close()
  }
  const failing =
    (database: 'log' | 'data'): Fail =>
    (thrown) => {
      // A read of a closed database or view also fails, but is no I/O error. The error of a closed view has no cause.
      if (!isClosed && thrown instanceof KvError && thrown.code === 'StorageFailed' && thrown.cause !== undefined)
        poison.trip(database, thrown, 'reading')
      throw thrown
    }
  const failLog = failing('log')
  const failData = failing('data')
  const openView = guarded((slices?: Parameters<Engine['readView']>[0]) => data.readView(slices), failData)
  return {
    log: {
      ...(log.discardEntriesMax !== undefined && { discardEntriesMax: log.discardEntriesMax }),
      writeLimit: () => log.writeLimit?.() ?? Infinity,
      get: guarded((key) => log.get(key), failLog),
      entries: guarded((logId, wanted) => log.entries(logId, wanted), failLog),
      batch: () => log.batch(),
      readView: () => log.readView(),
      close: () => close(log),
    },
    data: {
      get: guarded((key) => data.get(key), failData),
      ...guardedLoad(data, failData),
      readView: (slices) => guardedView(openView(slices), failData),
      batch: () => data.batch(),
      writeLimit: () => data.writeLimit?.() ?? Infinity,
      compactRange: (start, end) => data.compactRange(start, end),
      approximateSize: (start, end) => data.approximateSize(start, end),
      checkFiles: (slices, pace) => data.checkFiles(slices, pace),
      close: () => close(data),
    },
  }
}

const guarded =
  <Args extends unknown[], Result>(read: (...args: Args) => Result, fail: Fail) =>
  (...args: Args): Result => {
    try {
      return read(...args)
    } catch (thrown) {
      return fail(thrown)
    }
  }

function guardedLoad(source: Pick<Engine, 'load'>, fail: Fail): Pick<Engine, 'load'> {
  const load = source.load?.bind(source)
  return load ? { load: (key) => load(key).catch(fail) } : {}
}

const guardedView = (view: EngineView, fail: Fail): EngineView => ({
  undoLog: view.undoLog,
  get: guarded((key) => view.get(key), fail),
  ...guardedLoad(view, fail),
  iterate: (options) => guardedIterator(view.iterate(options), fail),
  close: () => view.close(),
  [Symbol.asyncDispose]: () => view.close(),
})

const guardedIterator = (iterator: EngineIterator, fail: Fail): EngineIterator => ({
  next: (step) => iterator.next(step).catch(fail),
  close: () => iterator.close(),
  [Symbol.asyncDispose]: () => iterator.close(),
})
