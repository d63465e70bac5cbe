/** The declaration of a route: its arguments, schemas and handler. route.ts registers it with Fastify. */
import type { Static, TSchema } from '@sinclair/typebox'
import type { AdminNode } from './admin-node.ts'

/** Descriptions of the arguments. Each is accepted as a query parameter or as a header. */
export const argumentsAbout = {
  store_name: 'Name of the service, such as kv.store.',
  store_id: 'Name of a node, or the ID of its store as listed by GET /store/landscape.',
  balancer_factory_class: 'Class name, alias or short name of a balancer, as listed by GET /store/balancers.',
  req_id: 'Request ID, echoed in the response.',
  local: 'Answer from this node only, without querying other nodes.',
  key: 'UTF-8 text, or `hex:…` or `base64:…` for arbitrary bytes.',
  strict: 'Also require that every key is served and that this node has its replicas.',
  node: 'Name of a node, as listed by GET /cluster/health. The routes under /node also take several, separated by commas.',
  machine:
    'Name of a machine, as in the setting node.machine, or several separated by commas. It selects their running and drained nodes.',
  broker: 'ID of an MQTT broker, as listed by GET /mqtt/brokers.',
  client: 'MQTT client ID.',
  after: 'Continue the list after this entry: the `next` of the previous page.',
  limit: 'The most entries in a page, from 1 to 1000. Default: 100.',
  tenant: 'MQTT tenant. Default: mqtt.',
  range: 'Full or short ID of a range.',
  all: 'Select all ranges.',
  kind: 'Kind of pin: split or leader. Default: both.',
  details: 'Also report the rules that are not in effect, and conflicts with other balancers.',
  known_version: 'The version of a previous response, to skip the data if it is unchanged.',
  level: 'Feature level to upgrade to. Default: the highest that every running node supports.',
  since_ms: 'Omit entries before this Unix time, in milliseconds.',
} as const

/** Used where `store_name` is optional and absent. */
export const DEFAULT_STORE = 'kv.store'

export type ArgumentName = keyof typeof argumentsAbout

type Given<Needed extends ArgumentName> = Readonly<Record<Needed, string> & Partial<Record<ArgumentName, string>>>

export interface Endpoint<Needed extends ArgumentName = ArgumentName, Body extends TSchema = TSchema> {
  /** PUT and DELETE are changes. POST is a read that needs a body. */
  readonly method: 'GET' | 'PUT' | 'POST' | 'DELETE'
  readonly path: `/${string}`
  /** Unique; the method name in generated clients. */
  readonly operationId: string
  /** The summary in the OpenAPI document. */
  readonly about: string
  /** Required arguments. */
  readonly needs?: readonly Needed[]
  /** Optional arguments. */
  readonly takes?: readonly ArgumentName[]
  /** Schema of the JSON request body. Without one, the body is ignored. */
  readonly body?: Body
  /** Run the handler even if the body is invalid. It receives the error and decides how to report it. */
  readonly attachValidation?: boolean
  /** Schema of the 200 response. */
  readonly answers: TSchema
  /** Content type of the 200 response, if it is not JSON. */
  readonly type?: string
  /** @throws KvError */
  handle(node: AdminNode, given: Given<Needed>, body: Static<Body>, bodyError?: Error): unknown
  /**
   * Opens the route to the callers that the node otherwise refuses, and answers them. It must reveal no key and no MQTT client.
   * @throws KvError
   */
  handleUntrusted?(node: AdminNode, given: Given<Needed>): unknown
}

type Route<Method, Path, Answers> = { readonly method: Method; readonly path: Path; readonly answers: Answers }

/** Infers the types of the handler's arguments and body, and keeps those of the route for `AdminResponses`. */
export const endpoint = <
  Method extends Endpoint['method'],
  Path extends Endpoint['path'],
  Answers extends TSchema,
  Needed extends ArgumentName = never,
  Body extends TSchema = TSchema,
>(
  declared: Endpoint<Needed, Body> & Route<Method, Path, Answers>,
): Endpoint & Route<Method, Path, Answers> => declared as Endpoint & Route<Method, Path, Answers>

/** Reads a switch such as `?local`, which is on unless it is absent, `false` or `0`. */
export const isOn = (value: string | undefined): boolean => value !== undefined && !/^(false|0)$/i.test(value)

/** The service that a request acts on, which is the one to authorize. Undefined if it has none. */
export const storeOf = ({ takes }: Endpoint, given: { readonly store_name?: string }): string | undefined =>
  given.store_name ?? (takes?.includes('store_name') ? DEFAULT_STORE : undefined)
