import { decodeText, openClient } from 'base-kv/client'

const client = openClient({ endpoints: ['127.0.0.1:7701', '127.0.0.1:7702', '127.0.0.1:7703'] })
await client.put('stock/apples', '10')

const watch = client.watch({ prefix: 'stock/' })
await watch.ready

// The function runs again if another client changes the stock meanwhile.
await client.transact(async (tx) => {
  const apples = await tx.getJson('stock/apples')
  if (apples >= 3) tx.putJson('stock/apples', apples - 3)
})

for await (const { key, value } of watch) {
  console.log(decodeText(key), 'is now', decodeText(value))
  break
}
client.close()
