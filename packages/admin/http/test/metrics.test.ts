import { expect, test } from '@jest/globals'
import { LatencyHistogram } from '@base-kv/base'
import { startTestServer } from './test-server.ts'

test('a histogram has cumulative buckets with inclusive bounds, in seconds', async () => {
  const histogram = new LatencyHistogram()
  for (const ms of [0, 1, 2, 59_997]) histogram.record(ms)
  const readings = [{ labels: { op: 'read' }, value: histogram.sumMs / 1_000, histogram }]
  const server = await startTestServer({ overrides: { figures: () => [{ name: 'x_seconds', about: 'X', readings }] } })
  const text = await (await fetch(`http://${server.address}/metrics`)).text()
  await server.close()
  expect(text.split('\n')).toEqual(
    expect.arrayContaining([
      '# TYPE x_seconds histogram',
      'x_seconds_bucket{op="read",le="0.0001"} 1',
      'x_seconds_bucket{op="read",le="0.001"} 2',
      'x_seconds_bucket{op="read",le="10"} 3',
      'x_seconds_bucket{op="read",le="+Inf"} 4',
      'x_seconds_sum{op="read"} 60',
      'x_seconds_count{op="read"} 4',
    ]),
  )
})
