/**
 * The process that delays packets: `delay-line.ts NEAR_HOST FAR_HOST ROUND_TRIP_MS`. It routes the far address to a TUN device, and
 * returns each packet with its addresses swapped. The far address is thus this machine again, reached by real TCP over a long link.
 */
import { execFileSync } from 'node:child_process'
import { openSync, readSync, writeSync } from 'node:fs'
import { isMainThread, parentPort, Worker, workerData } from 'node:worker_threads'

const DEVICE = 'far'
const PACKET_BYTES_MAX = 2_048
const SOURCE_AT = 12
const DESTINATION_AT = 16
const ADDRESS_BYTES = 4
/** Node.js has no ioctl. This is TUNSETIFF with IFF_TUN and IFF_NO_PI, on the standard input. */
const ATTACH = `ioctl(STDIN, 0x400454ca, my $request = pack("a16 S x22", "${DEVICE}", 0x1001)) or die $!`

interface Packet {
  readonly bytes: Uint8Array
  readonly readMs: number
}

const nowMs = (): number => Number(process.hrtime.bigint()) / 1e6

function readPackets(device: number): void {
  for (;;) {
    const buffer = new Uint8Array(PACKET_BYTES_MAX)
    const packet: Packet = { bytes: buffer.subarray(0, readSync(device, buffer)), readMs: nowMs() }
    parentPort?.postMessage(packet, [buffer.buffer])
  }
}

/** Swapping the addresses changes no checksum. */
function reflect(bytes: Uint8Array): Uint8Array {
  const source = bytes.slice(SOURCE_AT, SOURCE_AT + ADDRESS_BYTES)
  bytes.copyWithin(SOURCE_AT, DESTINATION_AT, DESTINATION_AT + ADDRESS_BYTES).set(source, DESTINATION_AT)
  return bytes
}

function run(near: string, far: string, delayMs: number): void {
  const device = openSync('/dev/net/tun', 'r+')
  execFileSync('perl', ['-e', ATTACH], { stdio: [device, 'inherit', 'inherit'] })
  const setUp = [
    'link set lo up',
    `address add ${near}/32 dev ${DEVICE}`,
    `link set ${DEVICE} txqueuelen 10000 up`,
    `route add ${far} dev ${DEVICE} congctl cubic`,
  ]
  execFileSync('ip', ['-batch', '-'], { input: setUp.join('\n') })
  const queue: Packet[] = []
  const sendDue = (): void => {
    const dueCount = queue.findIndex(({ readMs }) => readMs + delayMs > nowMs())
    for (const { bytes } of queue.splice(0, dueCount < 0 ? queue.length : dueCount)) writeSync(device, reflect(bytes))
    if (queue[0]) setTimeout(sendDue, queue[0].readMs + delayMs - nowMs())
  }
  new Worker(new URL(import.meta.url), { workerData: device }).on('message', (packet: Packet) => {
    const isIpv4 = (packet.bytes[0] ?? 0) >> 4 === 4
    if (isIpv4 && queue.push(packet) === 1) sendDue()
  })
}

const [near = '', far = '', roundTripMs] = process.argv.slice(2)
if (isMainThread) run(near, far, Number(roundTripMs) / 2)
else readPackets(workerData as number)
