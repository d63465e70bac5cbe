// A stateless MQTT broker (aedes). A base-kv cluster stores its sessions and relays messages to the other brokers.
//   node broker.mjs --id b1 --port 1883 --endpoints 127.0.0.1:7701,127.0.0.1:7702,127.0.0.1:7703
import { createServer } from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { Aedes } from 'aedes'
import { AedesPersistence, shareSubscriptions } from 'base-kv/aedes-persistence'
import { ClusterEmitter } from 'base-kv/mqemitter'

const { values } = parseArgs({
  options: {
    id: { type: 'string', default: 'b1' },
    port: { type: 'string', default: '1883' },
    endpoints: { type: 'string', default: '127.0.0.1:7701,127.0.0.1:7702,127.0.0.1:7703' },
    // A broker that is silent for three of these is dead: another one publishes the wills of its clients.
    heartbeat: { type: 'string', default: '2000' },
  },
})
const endpoints = values.endpoints.split(',')
const persistence = new AedesPersistence({ endpoints })
const mq = new ClusterEmitter({ endpoints })
const broker = new Aedes({
  id: values.id,
  persistence,
  mq,
  heartbeatInterval: Number(values.heartbeat),
})
// The cluster may be starting too, or be slow to answer. Nothing is set up until it has answered.
for (const deadlineMs = performance.now() + 60_000; ; await sleep(1_000)) {
  try {
    await broker.listen()
    break
  } catch (error) {
    const isTransient = ['Unreachable', 'TryLater', 'DeadlineExceeded'].includes(error.code)
    if (!isTransient || performance.now() > deadlineMs) {
      console.error(`${values.id} cannot start: ${error.message}`)
      process.exit(1)
    }
    console.error(`${values.id} is waiting for the cluster: ${error.message}`)
  }
}
shareSubscriptions(broker, persistence)
// A call to the cluster that failed: its client is told, and the broker goes on.
broker.on('error', (error) => console.error(`${values.id}: ${error.message}`))
broker.on('clientError', (client, error) => console.error(`${values.id}: ${client.id}: ${error.message}`))

const server = createServer({ noDelay: true }, broker.handle)
server.on('error', (error) => {
  console.error(`${values.id} cannot listen: ${error.message}; choose another --port`)
  process.exit(1)
})
server.listen(Number(values.port), '127.0.0.1', () =>
  console.log(`${values.id} is listening on 127.0.0.1:${values.port}`),
)
for (const signal of ['SIGINT', 'SIGTERM']) {
  process.on(signal, () => {
    server.close()
    broker.close(() => process.exit(0))
  })
}
