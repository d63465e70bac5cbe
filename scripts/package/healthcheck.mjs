// @ts-check
// The image's HEALTHCHECK: exits 0 if this container's node or MQTT broker answers /readyz with 200, over HTTP or HTTPS.
import { readFileSync } from 'node:fs'
import http from 'node:http'
import https from 'node:https'

const ADMIN_PORT_OFFSET = 390
const { env } = process
const isBroker = readFileSync('/proc/1/cmdline', 'utf8').includes('\0mqtt\0start\0')
const brokerBind = ['TCP', 'TLS', 'WS', 'WSS'].map((name) => env[`BASE_KV_MQTT_${name}_BIND`]).find(Boolean)
const mainBind = isBroker ? (brokerBind ?? ':1883') : (env.BASE_KV_RPC_BIND ?? ':7701')
const adminBind = isBroker ? env.BASE_KV_MQTT_ADMIN_BIND : env.BASE_KV_ADMIN_BIND
const defaultAddress = `127.0.0.1:${Number(mainBind.split(':').at(-1)) + ADMIN_PORT_OFFSET}`
const address =
  env.HEALTHCHECK_ADDRESS ?? adminBind?.replace(/^(?:0\.0\.0\.0|\[::\]|):/, '127.0.0.1:') ?? defaultAddress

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
