/** The server side of basekv.v1.Gossip; reliable-calls.ts is the client. Requests are untrusted. */
import { AssertionError, type HostId, hostId, KvError } from '@base-kv/base'
import { ACCEPTED_BYTES_MAX } from '@base-kv/crdt'
import { v1 } from '@base-kv/protocol'
import type { CallContext, ServiceTable, UnaryHandler } from '@base-kv/rpc'
import { SYNC_BYTES_MAX } from '@base-kv/swim'
import type { Overrides } from './overrides.ts'
import type { FirstRanges } from './first-ranges.ts'
import type { GossipCore } from './gossip-core.ts'
import type { Cipher } from './cipher.ts'
import type { Traffic } from './traffic.ts'

export const PROBE_PATH = '/basekv.v1.Gossip/Probe'
export const SYNC_PATH = '/basekv.v1.Gossip/Sync'
export const DELIVER_PATH = '/basekv.v1.Gossip/Deliver'
export const FOUND_PATH = '/basekv.v1.Gossip/Found'
export const CHOOSE_PATH = '/basekv.v1.Gossip/Choose'
/** Metadata of a probe: the caller's epoch. Absent before it has one. */
export const PROBE_EPOCH = 'base-kv-epoch'

/** Includes the encryption and protobuf overhead. */
const REQUEST_BYTES_MAX = ACCEPTED_BYTES_MAX + 1_024
const NOTHING = new Uint8Array(0)

export interface GossipServiceDeps {
  readonly host: HostId
  /** Requests wait until this resolves. */
  readonly ready: Promise<void>
  readonly core: GossipCore
  readonly cipher: Cipher
  readonly firstRanges: FirstRanges | undefined
  readonly overrides: Overrides
  readonly traffic: Traffic
  /** Undefined if the secret differs, or if only one side uses encryption. */
  decrypt(encrypted: Uint8Array): Uint8Array | undefined
  isLive(host: HostId): boolean
  /** The node at this IP address has asked to join with another secret. */
  onWrongSecret?(from: string): void
  /** Sends the resulting output and notifies listeners. */
  flushOutput(): void
}

type Handler = (request: Uint8Array, call: CallContext) => Uint8Array | Promise<Uint8Array>

export function gossipService(deps: GossipServiceDeps): ServiceTable {
  const { host, ready, core, cipher, firstRanges, overrides, traffic, decrypt, isLive, flushOutput } = deps
  const answers: Readonly<Record<string, Handler>> = {
    [PROBE_PATH]: (_request, call) => {
      // A node that met the caller while both were empty, and then joined another cluster, must not stay its live member.
      const own = core.swim.epoch
      const theirs = call.get(PROBE_EPOCH)
      const isForeign = own !== 0n && theirs !== undefined && theirs !== String(own)
      return v1.GossipProbeReply.encode({ hostId: isForeign ? '' : host }).finish()
    },
    [SYNC_PATH]: (request, call) => {
      const table = decrypt(v1.GossipSyncRequest.decode(request).table)
      if (!table) deps.onWrongSecret?.(call.peer.replace(/:\d+$/, ''))
      if (!table || table.length > SYNC_BYTES_MAX) {
        return v1.GossipSyncReply.encode({ refused: 'the peer uses a different cluster.secret' }).finish()
      }
      const reply = core.swim.syncRequested(table)
      flushOutput()
      return v1.GossipSyncReply.encode({ table: cipher.encrypt(reply) }).finish()
    },
    [DELIVER_PATH]: (request) => {
      const { from, message } = v1.GossipDeliverRequest.decode(request)
      const bytes = decrypt(message)
      if (bytes && isHost(from)) core.bulkReceived(hostId(from), bytes)
      flushOutput()
      return v1.GossipDeliverReply.encode({}).finish()
    },
    [FOUND_PATH]: async (request) => {
      const question = decrypt(v1.GossipFoundRequest.decode(request).question)
      const answer = question && (await firstRanges?.receive(question))
      return v1.GossipFoundReply.encode({ answer: answer ? cipher.encrypt(answer) : NOTHING }).finish()
    },
    [CHOOSE_PATH]: async (request) => {
      const { from, choices: encrypted } = v1.GossipChooseRequest.decode(request)
      const chosen = decrypt(encrypted)
      const isTaken = chosen && isHost(from) && isLive(hostId(from))
      const held = isTaken ? await overrides.receive(hostId(from), chosen) : null
      return v1.GossipChooseReply.encode({ choices: held ? cipher.encrypt(held) : NOTHING }).finish()
    },
  }
  const handler =
    (answer: Handler): UnaryHandler =>
    (request, call, reply) => {
      const answered = ready.then(() => answer(request, call))
      // Only the decoder or a broken invariant can throw. The latter must crash the process.
      const failed = (cause: unknown) => {
        if (cause instanceof AssertionError) throw cause
        reply(new KvError('BadRequest', 'cannot decode the request', { cause }))
      }
      answered.then((bytes) => {
        traffic.exchanged(bytes, request)
        reply(null, bytes)
      }, failed)
    }
  return {
    requestBytesMax: REQUEST_BYTES_MAX,
    unary: Object.fromEntries(Object.entries(answers).map(([path, answer]) => [path, handler(answer)])),
  }
}

const isHost = (text: string): boolean => text.length > 0 && text.length <= 64
