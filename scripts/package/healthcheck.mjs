// @ts-check
// The image's HEALTHCHECK: exits 0 if this container's node answers /readyz with 200, over HTTP or HTTPS.
import http from 'node:http'
import https from 'node:https'

const ADMIN_PORT_OFFSET = 390
const { HEALTHCHECK_ADDRESS, BASE_KV_ADMIN_BIND, BASE_KV_RPC_BIND = ':7701' } = process.env
const defaultAddress = `127.0.0.1:${Number(BASE_KV_RPC_BIND.split(':').at(-1)) + ADMIN_PORT_OFFSET}`
const address =
  HEALTHCHECK_ADDRESS ?? BASE_KV_ADMIN_BIND?.replace(/^(?:0\.0\.0\.0|\[::\]|):/, '127.0.0.1:') ?? defaultAddress

/**
 * @param {'http' | 'https'} scheme
 * @returns {Promise<boolean>}
 */
function isReady(scheme) {
  return new Promise((resolve) => {
    // The probe sends no secret, and the node's certificate need not name the loopback address.
    const request = { http, https }[scheme].get(`${scheme}://${address}/readyz`, { rejectUnauthorized: false })
    request.on('response', ({ statusCode }) => resolve(statusCode === 200)).on('error', () => resolve(false))
  })
}

process.exit((await isReady('http')) || (await isReady('https')) ? 0 : 1)
