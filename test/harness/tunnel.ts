/** A loopback port that leads to an address inside a network namespace, by way of a Unix socket. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { type AddressInfo, connect, createServer } from 'node:net'
import { join } from 'node:path'
import { pipeline } from 'node:stream'
import { temporaryFolder } from './temporary-folder.ts'

const RELAY = `const [path, host, port] = process.argv.slice(1)
  net.createServer((socket) => stream.pipeline(socket, net.connect(port, host), socket, () => {}))
    .listen(path, () => console.log('listening'))
  process.stdin.resume().on('end', () => process.exit())`

export interface Tunnel extends Disposable {
  readonly address: string
}

/** @param through the command that enters the namespace @param target `host:port` */
export async function openTunnel(through: readonly string[], target: string): Promise<Tunnel> {
  const folder = temporaryFolder()
  const path = join(folder.path, 'socket')
  const [command, ...args] = [...through, process.execPath]
  const relay = spawn(command, [...args, '-e', RELAY, path, ...target.split(':')], {
    stdio: ['pipe', 'pipe', 'inherit'],
  })
  await once(relay.stdout, 'data')
  const server = createServer((socket) => pipeline(socket, connect(path), socket, () => {}))
  await once(server.listen(0, '127.0.0.1'), 'listening')
  return {
    address: `127.0.0.1:${(server.address() as AddressInfo).port}`,
    [Symbol.dispose]() {
      server.close()
      relay.kill()
      folder.remove()
    },
  }
}
