/** Members, stores and ranges, from this node's gossiped view of the cluster. */
import { compareStarts, contains, KvError, nearest } from '@base-kv/base'
import { parseBytes } from '@base-kv/client/internal'
import { effectiveRoute, type Landscape, listStores, matchStore } from '@base-kv/landscape'
import { parseAddress } from '@base-kv/rpc'
import type { AdminNode } from './admin-node.ts'
import { DEFAULT_STORE, endpoint } from './endpoint.ts'
import { rangeJson, rangeSchema } from './range-json.ts'
import { integer, listOf, mapOf, named, orNull, record, text } from './schema.ts'

/** As many characters as tables show. With fewer, a wrong `store_id` such as 1 could match a store by chance. */
const PREFIX_LENGTH_MIN = 8

const port = integer('gRPC port')
const hostId = text('ID of the process in base64; changes on restart')

export const landscapeEndpoints = [
  endpoint({
    method: 'GET',
    path: '/stores',
    operationId: 'listServices',
    about: 'List the services that have stores.',
    answers: listOf(text('Service name')),
    handle: (node) => [...node.landscapes().keys()].sort(),
  }),

  endpoint({
    method: 'GET',
    path: '/store/landscape',
    operationId: 'listStores',
    about: 'List the live stores of a service.',
    needs: ['store_name'],
    answers: listOf(
      named(
        'Store',
        record({
          hostId,
          id: text('Store ID'),
          address: text('Advertised host'),
          port,
          attributes: mapOf(
            text('Value'),
            'Configured attributes, such as zone, and the name of the node as node.name',
          ),
        }),
      ),
    ),
    handle: (node, { store_name }) =>
      landscapeOf(node, store_name, 'Service').stores.map(({ host, id, node: name, address, attributes }) => ({
        hostId: hostText(host),
        id,
        ...whereabouts(address),
        attributes: { 'node.name': name, ...attributes },
      })),
  }),

  endpoint({
    method: 'GET',
    path: '/store/ranges',
    operationId: 'listRanges',
    about: 'List the replicas on one store, in key order.',
    needs: ['store_name', 'store_id'],
    answers: listOf(rangeSchema),
    handle: (node, { store_name, store_id }) => {
      const { stores } = landscapeOf(node, store_name)
      const names = new Map(stores.map((one) => [one.id, one.node]))
      const storeId = matchStore(names, store_id, PREFIX_LENGTH_MIN)
      const store = stores.find(({ id }) => id === storeId)
      if (!store) {
        throw new KvError('NotFound', `Store server not found: ${store_id}`, {
          hint: `live stores: ${listStores(names)}`,
        })
      }
      return store.ranges
        .toSorted((a, b) => compareStarts(a.boundary.start, b.boundary.start) || (a.id < b.id ? -1 : 1))
        .map(rangeJson)
    },
  }),

  endpoint({
    method: 'GET',
    path: '/store/routes',
    operationId: 'getRoute',
    about: 'Find the range that contains a key, and its leader.',
    needs: ['key'],
    takes: ['store_name'],
    answers: named(
      'Route',
      record({
        range: rangeSchema,
        leader: record({ id: text('Store ID'), address: text('Advertised host'), port }),
      }),
    ),
    handle: (node, { store_name = DEFAULT_STORE, key }) => {
      const bytes = parseBytes(key)
      const route = effectiveRoute(landscapeOf(node, store_name)).find(({ boundary }) => contains(boundary, bytes))
      if (route)
        return { range: rangeJson(route.range), leader: { id: route.store.id, ...whereabouts(route.store.address) } }
      throw new KvError('TryLater', 'the range that contains the key has no known leader', {
        hint: 'a majority of its voters must be running; `base-kv status` and GET /cluster/health name the missing nodes',
      })
    },
  }),

  endpoint({
    method: 'GET',
    path: '/cluster',
    operationId: 'getCluster',
    about: 'List the live members of the cluster.',
    answers: named(
      'Cluster',
      record({
        env: text('Cluster name'),
        nodes: listOf(
          named(
            'Member',
            record({ id: hostId, address: text('Advertised host'), port, pid: orNull(integer('Process ID')) }),
          ),
        ),
        local: hostId,
      }),
    ),
    handle: (node) => ({
      env: node.cluster,
      nodes: node
        .members()
        .toSorted((a, b) => (a.host < b.host ? -1 : 1))
        .map(({ host, address, pid }) => ({ id: hostText(host), ...whereabouts(address), pid })),
      local: hostText(node.host),
    }),
  }),
]

/**
 * The live stores of a service.
 * @param what the word in Apache BifroMQ's error message
 * @throws KvError NotFound
 */
export function landscapeOf(node: AdminNode, name: string, what: 'Store' | 'Service' = 'Store'): Landscape {
  const landscapes = node.landscapes()
  const landscape = landscapes.get(name)
  if (landscape) return landscape
  if (node.health().services.some((service) => service.name === name)) {
    throw new KvError('NotFound', `${what} not found: ${name}`, {
      hint: 'no reachable node hosts this service; see `base-kv status`',
    })
  }
  const meant = nearest(name, landscapes.keys())
  throw new KvError('NotFound', `${what} not found: ${name}`, {
    hint: meant ? `did you mean store_name ${meant}?` : `known services: ${[...landscapes.keys()].join(', ')}`,
  })
}

const hostText = (host: string): string => Buffer.from(host).toString('base64')

function whereabouts(address: string): { address: string; port: number } {
  const { host, port: number } = parseAddress(address)
  return { address: host, port: number }
}
