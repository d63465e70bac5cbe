/** One broker of the MQTT benchmark. Arguments: `base-kv` or `redis`, the port, and the store's endpoints. */
import { createServer } from 'node:net'
import { AedesPersistence } from '@base-kv/aedes-persistence/internal'
import { ClusterEmitter } from '@base-kv/mqemitter/internal'
import { Aedes, type AedesOptions } from 'aedes'
// @ts-expect-error the package has no types
import redisPersistence from 'aedes-persistence-redis'
import redisEmitter from 'mqemitter-redis'

/** The default of `base-kv mqtt start`. */
const HEARTBEAT_MS = 2_000

const [store, port, ...endpoints] = process.argv.slice(2)

function backend(): AedesOptions {
  if (store === 'base-kv')
    return { persistence: new AedesPersistence({ endpoints }), mq: new ClusterEmitter({ endpoints }) }
  const redis = { host: '127.0.0.1', port: Number(endpoints[0]?.split(':')[1]) }
  // Its types declare an ES default export, but the module is the function.
  const emitter = redisEmitter as unknown as (options: object) => unknown
  return { persistence: redisPersistence({ ...redis }), mq: emitter({ ...redis }) }
}

const broker = await Aedes.createBroker({ ...backend(), heartbeatInterval: HEARTBEAT_MS })
createServer({ noDelay: true }, broker.handle).listen(Number(port), '127.0.0.1')
