/** Which acknowledgements fit which step of a delivery [MQTT-4.3.2-1], [MQTT-4.3.3-1]. */
import type { Packet } from './packet.ts'
import { violation } from './reasons.ts'

/**
 * @param sent the last packet that the broker has sent in the exchange
 * @returns the reason to close the connection, or null
 */
export function checkAcknowledgement(sent: Pick<Packet, 'cmd' | 'qos'>, { cmd }: Packet): Error | null {
  // A client may repeat PUBREC.
  const due = sent.cmd === 'pubrel' ? 'pubcomp' : sent.qos === 2 ? 'pubrec' : 'puback'
  const isDue = cmd === due || (cmd === 'pubrec' && due === 'pubcomp')
  return isDue ? null : violation(`unexpected ${cmd}, the message awaits ${due}`)
}
