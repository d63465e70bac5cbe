/** Converts bootstrap requests and responses to and from protobuf. Malformed input decodes to undefined. */
import { hostId, type HostId, parseRangeId, parseStoreId, type RangeId } from '@base-kv/base'
import type { BootstrapResponse, Ballot, FirstRange, BootstrapRequest } from '@base-kv/bootstrap'
import { v1 } from '@base-kv/protocol'

const VOTERS_MAX = 64
/** Allows one ballot per second for 30 years. A higher round is malformed: it would leave no room for later ones. */
const ROUND_MAX = 1_000_000_000
const SEEDS_MAX = 4_096

export interface Addressed {
  /** The recipient. */
  readonly host: HostId
  readonly service: string
  readonly question: BootstrapRequest
}

export function encodeRequest({ host, service, question }: Addressed): Uint8Array {
  const ballot = 'ballot' in question ? { ballot: question.ballot } : {}
  const first = 'first' in question ? { first: firstToWire(question.first) } : {}
  return v1.FoundingQuestion.encode({ host, service, ...ballot, ...first }).finish()
}

export function decodeRequest(bytes: Uint8Array): Addressed | undefined {
  return decoded(() => {
    const { host, service, ballot: wireBallot, first: wireFirst } = v1.FoundingQuestion.decode(bytes)
    const ballot = wireBallot ? ballotFrom(wireBallot) : undefined
    const first = wireFirst ? firstFrom(wireFirst) : undefined
    const question: BootstrapRequest = ballot
      ? first
        ? { kind: 'accept', ballot, first }
        : { kind: 'prepare', ballot }
      : first
        ? { kind: 'decided', first }
        : { kind: 'ask' }
    return { host: needHost(host), service: need(service), question }
  })
}

export function encodeResponse(answer: BootstrapResponse): Uint8Array {
  const { host, store, expect, seeds, epoch, promised, accepted, decided } = answer
  return v1.FoundingAnswer.encode({
    host,
    expect,
    store: store ?? '',
    seeds: seeds.map((seed) => seed ?? ''),
    epoch: epoch ?? '',
    ...(promised ? { promised } : {}),
    ...(accepted ? { acceptedBallot: accepted.ballot, accepted: firstToWire(accepted.first) } : {}),
    ...(decided ? { decided: firstToWire(decided) } : {}),
  }).finish()
}

export function decodeResponse(bytes: Uint8Array): BootstrapResponse | undefined {
  return decoded(() => {
    const wire = v1.FoundingAnswer.decode(bytes)
    const { accepted, acceptedBallot } = wire
    return {
      host: needHost(wire.host),
      store: wire.store === '' ? null : need(parseStoreId(wire.store)),
      expect: wire.expect,
      seeds: wire.seeds.slice(0, SEEDS_MAX).map((seed) => (seed === '' ? null : needHost(seed))),
      epoch: wire.epoch === '' ? null : wire.epoch,
      promised: wire.promised ? ballotFrom(wire.promised) : null,
      accepted: accepted && acceptedBallot ? { ballot: ballotFrom(acceptedBallot), first: firstFrom(accepted) } : null,
      decided: wire.decided ? firstFrom(wire.decided) : null,
    }
  })
}

const firstToWire = ({ range, voters }: FirstRange): v1.FirstRange.$Properties => ({ range, voters: [...voters] })

function firstFrom({ range, voters }: v1.FirstRange.$Properties): FirstRange {
  need(parseRangeId(range ?? ''))
  const stores = (voters ?? []).map((voter) => need(parseStoreId(voter)))
  need(stores.length > 0 && stores.length <= VOTERS_MAX)
  return { range: range as RangeId, voters: stores }
}

function ballotFrom({ round, host }: v1.FoundingBallot.$Properties): Ballot {
  const number = need(round)
  need(number <= ROUND_MAX)
  return { round: number, host: needHost(host) }
}

const needHost = (text: string | null | undefined): HostId => {
  need(text && text.length <= 64)
  return hostId(text as string)
}

class Malformed extends Error {}

function need<T>(value: T | null | undefined | false | '' | 0): T {
  if (!value) throw new Malformed('a field is missing or malformed')
  return value
}

/** Treats protobuf errors and failed validation alike. */
function decoded<T>(read: () => T): T | undefined {
  try {
    return read()
  } catch {
    return undefined
  }
}
