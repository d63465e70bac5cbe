/** mqtt list and mqtt forget. */
import { toKvError } from '@base-kv/base'
import { callAdmin } from '../call-admin.ts'
import { type ClientFlags, withClient } from '../client-options.ts'
import { bestInformedFirst, type BrokerList, listBrokers, withTenants } from '../mqtt-overview.ts'
import { parseFormat, print } from '../output/print.ts'
import { brokersTable, tenantsTable } from '../output/show-brokers.ts'
import { asTyped } from '../program-name.ts'

export async function mqttList(flags: ClientFlags): Promise<void> {
  const format = parseFormat(flags.output)
  const { brokers, tenants } = await withTenants(await findBrokers(flags))
  await print(format, {
    json: { brokers, tenants },
    table: (screen) =>
      brokers.length === 0
        ? asTyped('no MQTT broker is known; run one with `base-kv mqtt start`\n')
        : brokersTable(brokers, screen) + (tenants.length > 0 ? `\n${tenantsTable(tenants)}` : ''),
    raw: () => brokers.map(({ id, tenant, state }) => `${id}\t${tenant}\t${state}\n`).join(''),
  })
}

export async function mqttForget(id: string, flags: ClientFlags & { readonly tenant: string }): Promise<void> {
  const format = parseFormat(flags.output)
  const { source } = await findBrokers(flags)
  const query = { broker: id, tenant: flags.tenant }
  await print(format, {
    json: await callAdmin(source, { method: 'DELETE', path: '/mqtt/brokers', query }),
    table: () => `forgot MQTT broker ${id}; it is listed again if it runs\n`,
    raw: () => '',
  })
}

async function findBrokers(flags: ClientFlags): Promise<BrokerList> {
  const addresses = await withClient(flags, (client) => client.describe()).then(bestInformedFirst, (thrown) => {
    // Nodes track brokers whichever services they host.
    if (toKvError(thrown).reason === 'serviceNotHosted') return []
    throw thrown
  })
  return listBrokers(flags, addresses)
}
