/** The Recreate call: validates the request, and has every other store confirm that it holds none of the keys. */
import { type Boundary, compareKeys, KvError, limits, parseRangeId, type StoreId, toKvError } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import type { CallContext } from '@base-kv/rpc'
import { spansFromWire, type Vacancy } from '@base-kv/store'
import { asStore, labelOf, readRequest, storeOf, type StoreServiceDeps } from './store-calls.ts'

const CONFIRM_TIMEOUT_MS = 5_000
/** Keeps the record of a re-creation well below the size limit of a gossip register. */
const REQUEST_BYTES_MAX = 192 * 1024

/** @throws KvError */
export async function recreate(deps: StoreServiceDeps, call: CallContext, body: Buffer): Promise<Uint8Array> {
  const request = readRequest(() => v1.RecreateRequest.decode(body))
  const store = storeOf(deps, call)
  const service = call.storeName()
  const keys = { epoch: request.epoch, spans: spansFromWire(request.spans) }
  if (!request.acceptDataLoss) throw badRequest('re-creating keys gives up their data', 'confirm the data loss')
  if (String(parseRangeId(`${keys.epoch}_0`)?.epoch) !== keys.epoch) throw badRequest('the epoch is not valid')
  if (body.length > REQUEST_BYTES_MAX) throw badRequest('too many spans', 'send them in several requests')
  if (!areDisjoint(keys.spans)) throw badRequest('the spans must be sorted, disjoint and not empty')

  const label = (id: StoreId): string => labelOf(deps.peers, store, id)
  const connected = deps.peers.reachable(service)
  const returned = (): StoreId[] =>
    request.lostStores.map(asStore).filter((id) => id === store.id || deps.peers.channelOf(id))
  const refuseRunning = (): void => {
    const [running] = returned()
    if (running) {
      throw badRequest(`${label(running)} is reachable from node ${store.options.node}, so it is not lost`, LOST_HINT)
    }
  }
  const ask = async (other: StoreId, high: number, lostStores = request.lostStores): Promise<Vacancy> => {
    const { epoch, spans } = request
    const fields = { epoch, spans, lostStores, acceptDataLoss: true, checkFor: store.id, verHigh: high }
    const question = v1.RecreateRequest.encode(fields).finish()
    const channel = deps.peers.channelOf(other)
    if (!channel) throw notConnected(store.options.node, label(other))
    const options = { metadata: { store_name: service }, deadlineMs: CONFIRM_TIMEOUT_MS }
    const reply = await channel.unary(call.path, question, options).catch((thrown: unknown) => {
      throw unconfirmed(label(other), toKvError(thrown))
    })
    const { verHigh, floor } = v1.RecreateReply.decode(reply)
    return { high: verHigh, floor }
  }
  // A lost store that connected before this one knew of the fence did not get it in the handshake.
  const fenceReturned = (high: number): Promise<unknown> =>
    Promise.all(returned().flatMap((id) => (id === store.id ? [] : ask(id, high, []))))

  if (request.checkFor !== '') {
    if (request.verHigh > 0) {
      store.learnRecreation({ ...keys, high: request.verHigh })
      await fenceReturned(request.verHigh)
    } else {
      refuseRunning()
      // If this store re-creates keys later, it must be able to ask the caller in turn.
      const creator = asStore(request.checkFor)
      if (!connected.includes(creator)) throw notConnected(store.options.node, label(creator))
    }
    const { high, floor } = store.confirmVacant(keys)
    return v1.RecreateReply.encode({ verHigh: high, floor }).finish()
  }

  refuseRunning()
  const others = new Set([...request.liveStores.map(asStore), ...connected].filter((id) => id !== store.id))
  const rangeIds = await store.recreate(keys, {
    askOthers: async (high = 0) => {
      const vacancies = await Promise.all([...others].map((other) => ask(other, high)))
      if (high > 0) await fenceReturned(high)
      else refuseRunning()
      return vacancies
    },
    publish: (record) => deps.publishRecreation(service, record),
  })
  return v1.RecreateReply.encode({ rangeIds }).finish()
}

const LOST_HINT = 'name only nodes whose data is permanently lost'

function areDisjoint(spans: readonly Boundary[]): boolean {
  const isValid = ({ start, end }: Boundary, at: number): boolean => {
    const previousEnd = spans[at - 1]?.end
    const follows = previousEnd === undefined || (previousEnd && start && compareKeys(previousEnd, start) <= 0)
    const fits = [start, end].every((key) => (key?.length ?? 0) <= limits.keyBytesMax)
    return Boolean(follows) && fits && (!start || !end || compareKeys(start, end) < 0)
  }
  return spans.length > 0 && spans.every(isValid)
}

const badRequest = (message: string, hint = 'use the `cluster recover` command that `base-kv status` shows'): KvError =>
  new KvError('BadRequest', message, { hint })

const notConnected = (node: string, peer: string): KvError =>
  new KvError('TryLater', `node ${node} is not connected to ${peer}`, {
    hint: 'repair the network between the nodes, then repeat the command',
  })

/** A confirmation changes nothing, so its failure is never an unknown outcome. */
function unconfirmed(peer: string, error: KvError): KvError {
  if (error.code === 'BadRequest') return error
  return new KvError('TryLater', `${peer} did not confirm that it lacks the keys: ${error.message}`, {
    hint: 'repeat the command',
  })
}
