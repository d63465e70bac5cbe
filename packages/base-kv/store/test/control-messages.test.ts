import { expect, test } from '@jest/globals'
import { MessageType } from '@base-kv/raft'
import { splitByStream } from '../src/transport/control-messages.ts'
import type { Outgoing } from '../src/transport/raft-wire.ts'

const message = (name: keyof typeof MessageType) => ({ range: '1_1', message: { type: MessageType[name] } }) as Outgoing

test.each(['timeoutNow', 'sleep', 'sleepResponse', 'wake'] as const)(
  '%s keeps its order with heartbeats, and overtakes appends',
  (name) => {
    const [append, ...control] = [message('append'), message('heartbeat'), message(name), message('heartbeat')]
    expect(splitByStream([append, ...control])).toEqual([
      { isControl: false, batch: [append] },
      { isControl: true, batch: control },
    ])
  },
)
