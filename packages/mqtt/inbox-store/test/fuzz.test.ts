import { test } from '@jest/globals'
import { deliveryCalls, inboxCalls, InboxCommand, InboxQuery, SWEEP } from '@base-kv/state-client'
import { v1 } from '@base-kv/protocol'
import { defaultTopicLimits, tenantKey } from '@base-kv/topics'
import { fuzzService } from '../../service-common/test/fuzz-service.ts'
import { Backlogs, InboxCoprocessor, inboxDefaults } from '../src/index.ts'

const tenant = 't'
const client = 'c'
const from = tenantKey(tenant)
const of = { tenant, client }
const packet = Buffer.from('packet')
const nowMs = 1_000
const message = (qos: number, brokerCounter: number) => ({ topic: 'a', qos, packet, broker: 'b', brokerCounter })

test('inbox.store survives corrupted commands and queries', async () => {
  await fuzzService(
    'inbox.store',
    (deps) =>
      new InboxCoprocessor({ topics: defaultTopicLimits, ...inboxDefaults }, { ...deps, backlogs: new Backlogs() }),
    {
      commands: [
        [
          inboxCalls.attach.kind,
          v1.AttachRequest.encode({ ...of, broker: 'b', expirySeconds: 60, queueMax: 9, nowMs }).finish(),
        ],
        [
          inboxCalls.subscribe.kind,
          v1.SubscribeRequest.encode({
            ...of,
            subscriptions: [{ filter: 'a/+', qos: 1 }, { filter: '#' }],
            nowMs,
          }).finish(),
        ],
        [inboxCalls.unsubscribe.kind, v1.UnsubscribeRequest.encode({ ...of, filters: ['#'], nowMs }).finish()],
        [
          InboxCommand.insert,
          v1.InsertRequest.encode({
            tenant,
            messages: [message(0, 1), message(1, 2), message(2, 3)],
            targets: [{ client, messages: [0, 1, 2], filter: 'a/+' }],
            nowMs,
          }).finish(),
        ],
        [
          inboxCalls.update.kind,
          v1.UpdateMessageRequest.encode({ ...of, broker: 'b', brokerCounter: 2, messageId: 7 }).finish(),
        ],
        [
          InboxCommand.insertOnce,
          v1.InsertOnceRequest.encode({
            insert: v1.InsertRequest.encode({
              tenant,
              messages: [message(2, 4)],
              targets: [{ client, messages: [0] }],
            }).finish(),
            ids: [{ publisher: 'p', token: 2, floor: 1 }],
          }).finish(),
        ],
        [
          deliveryCalls.deliver.kind,
          v1.DeliverRequest.encode({ ...of, remove: [2], release: [1], releasePacket: packet, limit: 5 }).finish(),
        ],
        [
          deliveryCalls.receive.kind,
          v1.ReceiveRequest.encode({
            ...of,
            release: [1],
            published: [2],
            accept: [{ messageId: 2, fingerprint: 3 }],
          }).finish(),
        ],
        [inboxCalls.acknowledge.kind, v1.AcknowledgeRequest.encode({ ...of, messageId: 7 }).finish()],
        [inboxCalls.commit.kind, v1.CommitRequest.encode({ ...of, qos0: true, upTo: 0 }).finish()],
        [inboxCalls.putIncoming.kind, v1.IncomingRequest.encode({ ...of, messageId: 3, packet, nowMs }).finish()],
        [inboxCalls.deleteIncoming.kind, v1.IncomingRequest.encode({ ...of, messageId: 3, nowMs }).finish()],
        [inboxCalls.putWill.kind, v1.PutWillRequest.encode({ ...of, broker: 'b', packet }).finish()],
        [inboxCalls.takeWill.kind, v1.TakeWillRequest.encode({ ...of, broker: 'b', heir: 'h' }).finish()],
        [inboxCalls.detach.kind, v1.DetachRequest.encode({ ...of, expirySeconds: 5, nowMs }).finish()],
        [inboxCalls.delete.kind, v1.DeleteSessionRequest.encode({ ...of, nowMs }).finish()],
        [
          inboxCalls.attach.kind,
          v1.AttachRequest.encode({ ...of, broker: 'b', clean: true, expirySeconds: 60, nowMs }).finish(),
        ],
        [
          InboxCommand.expire,
          v1.ExpireMessagesRequest.encode({ ...of, qos0: false, sequences: [0, 1], nowMs }).finish(),
        ],
        [InboxCommand.clear, v1.ClearInboxRequest.encode({ ...of }).finish()],
      ],
      queries: [
        [inboxCalls.fetch.kind, v1.FetchRequest.encode({ ...of, after: 0, limit: 2, nowMs }).finish()],
        [inboxCalls.getIncoming.kind, v1.IncomingRequest.encode({ ...of, messageId: 3, nowMs }).finish()],
        [inboxCalls.getWill.kind, v1.TakeWillRequest.encode({ ...of, broker: 'b' }).finish()],
        [inboxCalls.getSession.kind, v1.GetSessionRequest.encode({ ...of, nowMs }).finish()],
        [InboxQuery.listWills, v1.ListWillsRequest.encode({ tenant, brokers: ['b'], from, limit: 2 }).finish()],
        [InboxQuery.listSessions, v1.ListSessionsRequest.encode({ tenant, from, limit: 2 }).finish()],
        [SWEEP, v1.SweepRequest.encode({ from: Buffer.from('a'), nowMs: 9_000_000 }).finish()],
      ],
    },
  )
})
