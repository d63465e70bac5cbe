import { describe, expect, test } from '@jest/globals'
import { hostId } from '@base-kv/base'
import { decodePacket, encodePacket, type Packet, PACKET_BYTES_MAX, SYNC_BYTES_MAX } from '../src/wire.ts'

const header = { cluster: 'test', epoch: 7n, host: hostId('me'), address: 'n1:7701', incarnation: 3 }
const update = (i: number) => ({
  host: hostId(`host-${i}`),
  address: `n${i}:7701`,
  incarnation: i,
  state: 'suspect' as const,
  from: hostId('accuser'),
})

describe('packets', () => {
  test('round-trip', () => {
    const packets: Packet[] = [
      { header, body: { kind: 'ping', seq: 0xffff_ffff, target: hostId('t') }, updates: [update(1)] },
      { header, body: { kind: 'pingReq', seq: 1, target: hostId('t'), address: '[::1]:1' }, updates: [] },
      { header, body: { kind: 'user', bytes: Uint8Array.of(0, 1, 255) }, updates: [] },
      { header, body: { kind: 'refused', reason: 'another cluster' }, updates: [] },
    ]
    for (const packet of packets) {
      expect(decodePacket(encodePacket(packet, PACKET_BYTES_MAX).bytes)).toEqual({ packet })
    }
  })

  test('carry as many updates as fit, including more than 255 over the reliable channel', () => {
    const updates = Array.from({ length: 600 }, (_, i) => update(i))
    const small = encodePacket({ header, body: { kind: 'gossip' }, updates }, PACKET_BYTES_MAX)
    expect(small.bytes.length).toBeLessThanOrEqual(PACKET_BYTES_MAX)
    expect(small.updatesTaken).toBeGreaterThan(20)
    const large = encodePacket({ header, body: { kind: 'sync' }, updates }, SYNC_BYTES_MAX)
    expect(decodePacket(large.bytes)).toMatchObject({ packet: { updates } })
  })
})
