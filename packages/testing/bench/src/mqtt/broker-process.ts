/** The broker that the MQTT benchmark compares with: aedes on Redis. Arguments: its port, and that of Redis. */
import { createServer } from 'node:net'
import { Aedes } from 'aedes'
// @ts-expect-error the package has no types
import redisPersistence from 'aedes-persistence-redis'
import redisEmitter from 'mqemitter-redis'

/** The default of `base-kv mqtt start`. */
const HEARTBEAT_MS = 2_000

const [port, redisPort] = process.argv.slice(2)
const redis = { host: '127.0.0.1', port: Number(redisPort) }
// Its types declare an ES default export, but the module is the function.
const emitter = redisEmitter as unknown as (options: object) => unknown
const backend = { persistence: redisPersistence({ ...redis }), mq: emitter({ ...redis }) }
const broker = await Aedes.createBroker({ ...backend, heartbeatInterval: HEARTBEAT_MS })
createServer({ noDelay: true }, broker.handle).listen(Number(port), '127.0.0.1')
