import { assert } from '@base-kv/base'
import type { NodeIoDeps } from '@base-kv/daemon'
import { type AdminServer, type LocalAdminServer, startLocalAdminServer } from '@base-kv/http'
import type { SimNode } from './sim-node.ts'

export interface AdminRequest {
  /** Default: GET. */
  readonly method?: string
  readonly headers?: Readonly<Record<string, string>>
  readonly body?: string
}

export interface AdminResponse<Json> {
  readonly status: number
  readonly headers: Readonly<Record<string, string | string[] | undefined>>
  readonly text: string
  /** Null if the body is not JSON. */
  readonly json: Json
}

/**
 * The admin API of one node: the real routes, served in memory. Building them costs more than the rest of a node's start,
 * so it happens at the first request. The node's history also begins then.
 */
export class NodeAdmin {
  readonly #node: SimNode
  #server: (() => Promise<LocalAdminServer>) | null = null

  constructor(node: SimNode) {
    this.#node = node
  }

  /** Replaces `startAdminServer` for one process. */
  async start(...[{ bind }, deps]: Parameters<NodeIoDeps['startAdminServer']>): Promise<AdminServer> {
    let started: Promise<LocalAdminServer> | undefined
    const server = (): Promise<LocalAdminServer> => (started ??= startLocalAdminServer(deps))
    this.#server = server
    return {
      address: bind,
      call: async (request, credentials) => (await server()).call(request, credentials),
      drain: async () => (await started)?.drain?.(),
      close: async () => (await started)?.close(),
    }
  }

  /**
   * An HTTP request from the node's own machine.
   * @throws KvError if the node is down, or ends before it responds
   */
  request<Json = unknown>(
    path: string,
    { method = 'GET', headers = {}, body = '' }: AdminRequest = {},
  ): Promise<AdminResponse<Json>> {
    return this.#node.run(async () => {
      assert(this.#server !== null, () => `${this.#node.name} has not started`)
      const response = await (await this.#server()).request({ method, path, body: Buffer.from(body) }, headers)
      const text = Buffer.from(response.body).toString()
      const isJson = text !== '' && response.headers['content-type']?.includes('json')
      return { status: response.status, headers: response.headers, text, json: isJson ? JSON.parse(text) : null }
    })
  }
}
