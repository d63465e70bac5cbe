/** The steps of a transaction that spans ranges. docs/internals/transactions.md describes them. */
import { KvError } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import { KvCommand } from '../kv-commands.ts'
import { refuseLevel } from '../txn/check-txn.ts'
import { abort, decide, finish, forget, prepare, preparedPart } from '../txn/txn-apply.ts'
import { amendIntent, decodeDecision, decodeIntent, encodeIntent } from '../txn/txn-table.ts'
import { bothBranches, deletedKeys, evaluatedKeys, hasLongTtl, onlyDeletes, valuesRead } from '../txn/txn.ts'
import { prepareClaim } from '../txn/wait-queue.ts'
import { type Command, decodes, FROM_NODE, yieldedTurn } from './command.ts'

const DECISION = {
  ...FROM_NODE,
  check: decodes(decodeDecision),
  // The writes were counted at the prepare.
  writes: () => [],
} satisfies Partial<Command>

const PREPARE = {
  request: null,
  traits: ['urgent'],
  freesSpace: (body) => onlyDeletes(() => decodeIntent(body)),
  check: decodes(decodeIntent),
  admit(body, leader) {
    const txn = preparedPart(decodeIntent(body).txn, leader.span)
    return refuseLevel(txn, leader.level()) ?? leader.awaitClock(hasLongTtl(txn))
  },
  claim(body, span) {
    const { id, txn } = decodeIntent(body)
    return prepareClaim(id, preparedPart(txn, span))
  },
  writes: (body) => bothBranches(decodeIntent(body).txn),
  reads: (body) => valuesRead(decodeIntent(body).txn),
  readKeys: (body) => evaluatedKeys(decodeIntent(body).txn),
  // The decision deletes them, and then finds them in the page cache.
  deletedKeys: (body) => deletedKeys(decodeIntent(body).txn),
  // Also leaves out the keys of later ranges.
  complete(body, leader) {
    const { id, txn: rest, turn } = decodeIntent(body)
    const txn = preparedPart(rest, leader.span)
    leader.proposingPrepare(prepareClaim(id, txn))
    const intent = { id, txn, turn: yieldedTurn(txn, turn, leader), nowMs: leader.timeMs(hasLongTtl(txn)) }
    return txn === rest ? amendIntent(body, intent) : encodeIntent(intent)
  },
  apply: (body, range) => prepare(range, body),
} satisfies Partial<Command>

export const twoPhaseCommands: readonly Command[] = [
  { ...PREPARE, kind: KvCommand.prepare },
  // With a span check or an increment. A leader of release 0.8.0 refuses this kind below level 4.
  { ...PREPARE, kind: KvCommand.prepareLevel4 },
  { ...PREPARE, kind: KvCommand.prepareLevel6 },
  {
    ...DECISION,
    kind: KvCommand.decide,
    traits: ['urgent'],
    apply: (body, range) => decide(range, decodeDecision(body)) ?? v1.TxnDecision.decode(body).reply,
  },
  {
    ...DECISION,
    kind: KvCommand.abort,
    traits: ['urgent', 'background'],
    admit: (body, leader) =>
      leader.isCoordinating(decodeDecision(body).id)
        ? new KvError('TryLater', 'the transaction is still running')
        : null,
    apply: (body, range) => abort(range, decodeDecision(body).id),
  },
  {
    ...DECISION,
    kind: KvCommand.finish,
    traits: ['urgent'],
    apply: (body, range) => finish(range, decodeDecision(body)),
  },
  { ...DECISION, kind: KvCommand.forget, traits: [], apply: (body, range) => forget(range, decodeDecision(body).id) },
]
