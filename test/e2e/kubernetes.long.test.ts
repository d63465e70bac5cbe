/** The Helm chart on a real control plane, with its pods run as processes. See test/harness/README.md. */
import dns from 'node:dns'
import { mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { isIP } from 'node:net'
import { join } from 'node:path'
import { afterAll, afterEach, beforeAll, describe, expect, jest, test } from '@jest/globals'
import mqtt, { type IClientOptions } from 'mqtt'
import { parse } from 'yaml'
import { openClient } from '@base-kv/client/internal'
import type { ClusterHealth } from '@base-kv/health'
import { freePorts, until } from '@base-kv/test-kit'
import { adminCall } from '../harness/admin-call.ts'
import { root } from '../harness/cli.ts'
import { CONTROL_PLANE_TOOLS, ControlPlane } from '../harness/kubernetes/control-plane.ts'
import { Kubelet } from '../harness/kubernetes/kubelet.ts'
import type { Claim } from '../harness/kubernetes/objects.ts'
import { volumeFolder } from '../harness/kubernetes/pod-sandbox.ts'
import { releasedChart } from '../harness/kubernetes/released-chart.ts'
import { chart, hasTools, outputOf, runTool } from '../harness/kubernetes/tools.ts'
import { hasRelease, releaseOf } from '../harness/released.ts'
import { startWriters } from '../harness/writers.ts'

const STEP_TIMEOUT_MS = 300_000
const TEST_TIMEOUT_MS = 1_200_000
/** Two in each zone, with names that are too long for `node.machine`. */
const MACHINES = new Map(
  ['a', 'a', 'b', 'b', 'c', 'c'].map((zone, i) => [`m${i}.${'rack.'.repeat(13)}example-${i}`, `zone-${zone}`]),
)
const RESTRICTED = { 'pod-security.kubernetes.io/enforce': 'restricted' }

let plane: ControlPlane
let kubelet: Kubelet

/** Reserved ports, one service unless brokers need the others, and no elections on a busy machine. */
async function testValues({ hasBrokers = false } = {}) {
  const [rpc, admin] = await freePorts(2)
  const config = {
    ...(!hasBrokers && { stores: ['kv.store'] }),
    storage: { ballastBytes: 0 },
    raft: { electionTimeoutMs: 5_000 },
  }
  return { ports: { rpc, admin }, minReadySeconds: 0, config }
}

/** Like `until`, but fails as soon as a pod has crashed. */
async function waitFor(what: string, probe: () => unknown) {
  await until(what, async () => kubelet.failures.length > 0 || Boolean(await probe()), STEP_TIMEOUT_MS)
  expect(kubelet.failures).toEqual([])
}

const podsOf = (namespace: string) => kubelet.history.filter(({ pod }) => pod.metadata.namespace === namespace)

/** Makes this process resolve names as a pod does. */
function useClusterDns() {
  const lookup = (host: string, options: dns.LookupOptions, done: (...args: unknown[]) => void) => {
    const records = JSON.parse(readFileSync(kubelet.podEnvironment.POD_DNS_FILE!, 'utf8'))
    const address = isIP(host) ? host : records[host]?.[0]
    if (!address) process.nextTick(done, Object.assign(new Error(`no such name: ${host}`), { code: 'ENOTFOUND' }))
    else process.nextTick(done, null, options.all ? [{ address, family: 4 }] : address, 4)
  }
  jest.spyOn(dns, 'lookup').mockImplementation(lookup as never)
}

/** A release `db` of a plaintext cluster in its own namespace. */
async function plaintextRelease(namespace: string, options = { hasBrokers: false }) {
  await plane.call('POST', '/api/v1/namespaces', { metadata: { name: namespace, labels: RESTRICTED } })
  const home = join(plane.folder, namespace)
  const env = plane.userEnvironment(home, namespace)
  const values = { ...(await testValues(options)), insecure: true, fullnameOverride: 'db' }
  writeFileSync(join(home, 'values.yaml'), JSON.stringify(values))
  const pod = (ordinal: number) => kubelet.pod(namespace, `db-${ordinal}`)!
  const run = (...command: string[]) => runTool(command, { env, cwd: home })
  const admin = async <T>(node: { ip: string }, path: string, method = 'GET') =>
    (await adminCall<T>(`${node.ip}:${values.ports.admin}`, path, { method })).json
  const health = () => admin<ClusterHealth>(pod(0), '/cluster/health')
  return {
    pod,
    run,
    health,
    home,
    helm: (set: string) =>
      run('helm', 'upgrade', '--install', 'db', chart, '-f', 'values.yaml', '--set', `image.repository=base-kv,${set}`),
    cli: async (...args: string[]) =>
      outputOf(await runTool(['base-kv', ...args, '--timeout', '60s'], { env: { ...pod(0).env } })),
    /** Switches the replica-count balancer, and waits until every node knows that all have done so. */
    async switchBalancer(action: 'enable' | 'disable') {
      const query = '?store_name=kv.store&balancer_factory_class=replica-count'
      await admin(pod(0), `/store/balancer/${action}${query}`, 'PUT')
      for (const node of podsOf(namespace).filter(({ isReady }) => isReady)) {
        await waitFor(`the balancer is ${action}d`, async () => {
          const states = await admin<Record<string, Record<string, { disable: boolean }>>>(
            node,
            `/store/balancer${query}`,
          )
          return Object.values(Object.values(states)[0]!).every(({ disable }) => disable === (action === 'disable'))
        })
      }
    },
    evict: (name: string) =>
      plane.call('POST', `/api/v1/namespaces/${namespace}/pods/${name}/eviction`, {
        apiVersion: 'policy/v1',
        kind: 'Eviction',
        metadata: { name },
      }),
    client: () =>
      openClient({
        endpoints: pod(0).env!.BASE_KV_ENDPOINTS!.split(','),
        timeoutMs: STEP_TIMEOUT_MS,
        unreachablePatienceMs: STEP_TIMEOUT_MS,
      }),
    /** Waits until the StatefulSet has exactly these pods, up to date and ready, and the cluster agrees. */
    settled: (count: number) =>
      waitFor(`${count} healthy nodes`, async () => {
        const path = `/apis/apps/v1/namespaces/${namespace}/statefulsets/db`
        const set = await plane.call<{ metadata: { generation: number }; status: Record<string, number> }>('GET', path)
        expect(set.status).toMatchObject({
          observedGeneration: set.metadata.generation,
          replicas: count,
          readyReplicas: count,
          updatedReplicas: count,
        })
        const { status, nodes } = await health()
        expect({ status, nodes: nodes.map(({ state, lifecycle }) => `${state} ${lifecycle}`) }).toEqual({
          status: 'healthy',
          nodes: Array(count).fill('up active'),
        })
        return true
      }),
  }
}

interface Store {
  address: string
  attributes: Record<string, string>
}

/** Checks that three nodes run in three zones, and that each reports where the scheduler placed its pod. */
function expectPlacement(namespace: string, { stores }: { stores: Store[] }) {
  for (const { address, attributes } of stores) {
    const machine = kubelet.pod(namespace, address.split('.')[0]!)!.pod.spec.nodeName!
    expect(attributes).toEqual({
      zone: MACHINES.get(machine),
      'node.machine': expect.stringContaining(machine.slice(0, 55)),
    })
  }
  expect(new Set(stores.map(({ attributes }) => attributes.zone)).size).toBe(3)
}

/** Publishes on the first broker to a session that is offline, and resumes that session on the second. */
async function expectDelivery([first, second]: string[], options: IClientOptions) {
  const through = (host: string | undefined) => ({ ...options, host: host!, clientId: 'reader', clean: false })
  const leaving = await mqtt.connectAsync(through(first))
  await leaving.subscribeAsync('home/#', { qos: 1 }).finally(() => leaving.endAsync())
  const publisher = await mqtt.connectAsync({ ...through(first), clientId: 'writer' })
  await publisher.publishAsync('home/lamp', 'on', { qos: 1 }).finally(() => publisher.endAsync())

  const received: string[] = []
  const reader = mqtt.connect(through(second))
  reader.on('message', (topic, payload) => received.push(`${topic} ${payload.toString()}`))
  await waitFor('the message arrives', () => received.includes('home/lamp on')).finally(() => reader.endAsync())
}

const canRun = hasTools('the chart on Kubernetes', ['helm', 'kubectl', 'flock', ...CONTROL_PLANE_TOOLS])

;(canRun ? describe : describe.skip)('the chart on Kubernetes', () => {
  beforeAll(async () => {
    plane = await ControlPlane.start()
    kubelet = await Kubelet.start(plane, MACHINES)
    useClusterDns()
  }, TEST_TIMEOUT_MS)
  afterEach(() => {
    kubelet.reset()
  })
  afterAll(async () => {
    jest.restoreAllMocks()
    await kubelet?.[Symbol.asyncDispose]()
    await plane?.[Symbol.asyncDispose]()
  })

  test(
    'bootstraps with late DNS, and keeps its quorum through an eviction and a rolling update',
    async () => {
      const { pod, helm, settled, cli, evict, client } = await plaintextRelease('rolling')
      kubelet.isDnsUp = false
      outputOf(await helm('placement.zoneSpread=required'))
      await waitFor('all pods run', () => [0, 1, 2].every((i) => pod(i).output.includes('cannot resolve a seed name')))
      expect(podsOf('rolling').filter(({ isReady }) => isReady)).toEqual([])
      kubelet.isDnsUp = true
      await settled(3)
      expectPlacement('rolling', JSON.parse(await cli('landscape')))

      using kv = client()
      const writers = startWriters(kv, { count: 2, pauseMs: 100 })
      const progress = async () => {
        const before = [...writers.acknowledged].join()
        await waitFor('a write is acknowledged', () => [...writers.acknowledged].join() !== before)
      }
      try {
        await progress()
        // The budget allows one eviction. That pod does not come back for now.
        kubelet.held.add('db-0')
        await waitFor('the budget allows an eviction', () => evict('db-0'))
        await waitFor('db-0 has stopped', () => pod(0).exitCode === 0)
        await expect(evict('db-1')).rejects.toThrow('disruption budget')

        // The StatefulSet controller ignores the budget, so only the preStop hook keeps db-2 running.
        const second = pod(2)
        outputOf(await helm('placement.zoneSpread=required,bootstrap.enabled=false'))
        await waitFor('the preStop hook waits', () => second.output.includes('would lose its quorum'))
        await progress()
        expect(second).toMatchObject({ isTerminating: true, exitCode: undefined })
        kubelet.held.clear()
        await settled(3)
        await progress()
      } finally {
        await writers.stop()
      }

      // Each old pod stopped only after can-stop had passed.
      const stopped = podsOf('rolling').filter(({ isTerminating }) => isTerminating)
      expect(new Set(stopped.map((one) => one.pod.metadata.name)).size).toBe(3)
      expect(stopped.map(({ preStopExitCode, exitCode }) => [preStopExitCode, exitCode])).toEqual(
        stopped.map(() => [0, 0]),
      )
      expect(await writers.missing(kv)).toEqual([])
      expect(writers.unknownCount).toBe(0)
    },
    TEST_TIMEOUT_MS,
  )

  test(
    'scales up, down by decommissioning, and up again onto a retained volume, without restarting a pod',
    async () => {
      const { pod, helm, settled, health, client, cli, switchBalancer } = await plaintextRelease('scaling')
      const replicasOn = async (name: string) => (await health()).nodes.find((node) => node.name === name)!.replicas
      outputOf(await helm('replicaCount=3'))
      await settled(3)
      const firstPods = [0, 1, 2].map(pod)
      using kv = client()
      await kv.put('greeting', 'hello')

      outputOf(await helm('replicaCount=5'))
      await settled(5)
      // Removing both new pods without a decommission would cost this range its quorum.
      await switchBalancer('disable')
      await cli('range', 'replicas', '--voters', 'db-0,db-3,db-4')

      // Decommissioning needs that balancer, so the hook fails and stops the upgrade.
      expect(await helm('replicaCount=3')).toMatchObject({ ok: false, stderr: expect.stringContaining('pre-upgrade') })
      expect(podsOf('scaling').at(-1)!.output).toContain('replica-count')
      await settled(5)

      await switchBalancer('enable')
      outputOf(await helm('replicaCount=3'))
      await settled(3)
      expect([pod(3), pod(4)]).toMatchObject([{ exitCode: 0 }, { exitCode: 0 }])
      await waitFor('the range has three voters again', async () => (await health()).faultTolerance === 1)

      outputOf(await helm('replicaCount=4'))
      await settled(4)
      await switchBalancer('disable')
      await cli('range', 'replicas', '--voters', 'db-0,db-1,db-3')
      await waitFor('db-3 holds a replica again', async () => (await replicasOn('db-3')) === 1)

      expect(Buffer.from((await kv.get('greeting'))!).toString()).toBe('hello')
      expect(firstPods.map(({ isTerminating }) => isTerminating)).toEqual([false, false, false])
    },
    TEST_TIMEOUT_MS,
  )

  test(
    'rebuilds a seed that lost its volume, stops at once in an uninstall, and resumes after it',
    async () => {
      const { pod, helm, run, settled, health, client } = await plaintextRelease('volumes')
      const storeOfFirst = async () => (await health()).nodes.find(({ name }) => name === 'db-0')!.stores
      outputOf(await helm('replicaCount=3'))
      await settled(3)
      using kv = client()
      await kv.put('greeting', 'hello')
      const [original, first] = [await storeOfFirst(), pod(0)]

      outputOf(await run('kubectl', 'delete', 'pvc', 'data-db-0', '--wait=false'))
      outputOf(await run('kubectl', 'delete', 'pod', 'db-0'))
      await waitFor('a new db-0 is ready', () => pod(0) !== first && pod(0).isReady)
      await settled(3)
      await waitFor('the old store is forgotten', async () => (await storeOfFirst()).length === 1)
      const rebuilt = await storeOfFirst()
      expect(rebuilt).not.toEqual(original)

      // With db-1 down, the other two need each other for a quorum.
      await waitFor('the range has three voters again', async () => (await health()).faultTolerance === 1)
      kubelet.held.add('db-1')
      outputOf(await run('kubectl', 'delete', 'pod', 'db-1'))
      const remaining = [pod(0), pod(2)]
      outputOf(await run('kubectl', 'delete', 'pod', 'db-2', '--wait=false'))
      await waitFor('the preStop hook waits', () => pod(2).output.includes('would lose its quorum'))

      // `helm uninstall --wait` can return before the pods have stopped, or miss their deletion and time out.
      outputOf(await run('helm', 'uninstall', 'db'))
      outputOf(
        await run('kubectl', 'wait', '--for=delete', 'pod', '-l', 'app.kubernetes.io/instance=db', '--timeout=5m'),
      )
      const stopped = { preStopExitCode: 0, exitCode: 0, output: expect.stringContaining('the release is uninstalled') }
      expect(remaining).toMatchObject([stopped, stopped])
      kubelet.held.clear()
      outputOf(await helm('bootstrap.enabled=false'))
      await settled(3)
      expect(await storeOfFirst()).toContainEqual(rebuilt[0])
      expect(Buffer.from((await kv.get('greeting'))!).toString()).toBe('hello')
    },
    TEST_TIMEOUT_MS,
  )

  ;(hasRelease(releaseOf('0.2.0').commit) ? test : test.skip)(
    'upgrades from the released chart, and adds brokers that keep their IDs',
    async () => {
      const { run, helm, home, settled } = await plaintextRelease('brokers', { hasBrokers: true })
      const broker = (ordinal: number) => kubelet.pod('brokers', `db-mqtt-${ordinal}`)!
      const install = (directory: string) => run('helm', 'install', 'db', directory, '-f', 'values.yaml')
      expect((await install(chart)).stderr).toContain('no base-kv image is published')
      outputOf(await install(releasedChart(releaseOf('0.2.0').commit, home)))
      await settled(3)
      outputOf(await run('helm', 'upgrade', 'db', chart, '--reuse-values', '--dry-run=server'))
      // These values name no image, but the nodes already run the default one.
      outputOf(await run('helm', 'upgrade', 'db', chart, '-f', 'values.yaml'))
      await settled(3)

      const [port, adminPort] = await freePorts(2)
      const zone =
        'mqtt.placement.affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms[0].matchExpressions[0]'
      const additions = [
        `mqtt.enabled=true,mqtt.listeners.tcp.port=${port},mqtt.adminPort=${adminPort}`,
        `${zone}.key=topology.kubernetes.io/zone,${zone}.operator=In,${zone}.values[0]=zone-b`,
        'service.type=NodePort,mqtt.service.type=NodePort,networkPolicy.enabled=true',
      ]
      outputOf(await helm(additions.join()))
      await waitFor('the brokers are ready', () => broker(0).isReady && broker(1).isReady)
      expect([0, 1].map((i) => MACHINES.get(broker(i).pod.spec.nodeName!))).toEqual(['zone-b', 'zone-b'])

      const original = broker(1)
      outputOf(await run('kubectl', 'delete', 'pod', 'db-mqtt-1'))
      await waitFor('a new broker is ready', () => broker(1) !== original && broker(1).isReady)
      expect(original).toMatchObject({ preStopExitCode: 0, exitCode: 0 })
      expect([broker(0), original, broker(1)].map(({ output }) => /db-mqtt-\d/.exec(output)?.[0])).toEqual([
        'db-mqtt-0',
        'db-mqtt-1',
        'db-mqtt-1',
      ])
      await expectDelivery([broker(0).ip, broker(1).ip], { protocol: 'mqtt', port: port! })
    },
    TEST_TIMEOUT_MS,
  )

  test(
    'the commands in the guide install with TLS and tokens, add brokers, back up and restore',
    async () => {
      const home = join(plane.folder, 'guide')
      const env = plane.userEnvironment(home)
      const blocks = [...readFileSync(join(root, 'docs/kubernetes.md'), 'utf8').matchAll(/^```(\w+)\n(.*?)^```$/gms)]
      const commands = blocks.flatMap(([, language, text]) => (language === 'sh' ? text! : []))
      const [values, claim, brokerValues] = blocks.flatMap(([, language, text]) => (language === 'yaml' ? text! : []))
      const given = parse(values!)
      const backup = { ...given.backup, keep: 1, suspend: true }
      const nodeValues = { ...given, ...(await testValues({ hasBrokers: true })), backup }
      writeFileSync(join(home, 'values.yaml'), JSON.stringify(nodeValues))
      writeFileSync(join(home, 'backups.yaml'), claim!)
      symlinkSync(join(root, 'deploy'), join(home, 'deploy'))
      // `kubectl exec` needs a real kubelet.
      const prelude = `kubectl() { if [ "$1" = exec ]; then sh "$PODS/kv/$2/exec" "\${@:4}"; else command kubectl "$@"; fi; }`
      const shell = (script: string, BACKUP = '') =>
        runTool(['bash', '-ec', `${prelude}\n${script}`], {
          cwd: home,
          env: { ...env, PATH: `${kubelet.imageBin}:${env.PATH}`, PODS: kubelet.podsFolder, BACKUP },
        })
      const ok = async (script: string, name?: string) => {
        const result = await shell(script, name)
        expect(kubelet.failures).toEqual([])
        return outputOf(result)
      }
      const status = async (): Promise<ClusterHealth> =>
        JSON.parse(await ok('kubectl exec base-kv-0 -- base-kv status'))
      const [secrets, install, brokerSecrets, upgrade, backUp, remove, restore, start, ...untested] = commands
      expect(untested).toEqual([])

      await ok(secrets!)
      await plane.call('PATCH', '/api/v1/namespaces/kv', { metadata: { labels: RESTRICTED } })
      await ok(install!)
      expectPlacement('kv', JSON.parse(await ok('kubectl exec base-kv-0 -- base-kv landscape --timeout 60s')))

      const [port, adminPort] = await freePorts(2)
      const brokers = parse(brokerValues!).mqtt
      brokers.listeners.tls.port = port
      // No load balancer would ever be provisioned.
      brokers.service.type = 'NodePort'
      writeFileSync(join(home, 'values.yaml'), JSON.stringify({ ...nodeValues, mqtt: { ...brokers, adminPort } }))
      await ok('base-kv cert node mqtt --host mqtt.example.com && cp certs/mqtt.* .')
      await ok(`{\n${brokerSecrets}} <<<'open sesame'`)
      await ok(upgrade!)
      const brokerPods = () => [0, 1].map((i) => kubelet.pod('kv', `base-kv-mqtt-${i}`)!)
      await waitFor('the brokers are ready', () => brokerPods().every(({ isReady }) => isReady))
      const hosts = brokerPods().map(({ ip }) => ip)
      const ca = readFileSync(join(home, 'certs/ca.crt'))
      const login = { protocol: 'mqtts', port: port!, servername: 'mqtt.example.com', ca, username: 'alice' } as const
      await expectDelivery(hosts, { ...login, password: 'open sesame' })
      const intruder = mqtt.connectAsync({ ...login, host: hosts[0]!, password: 'wrong', reconnectPeriod: 0 })
      await expect(intruder).rejects.toMatchObject({ code: 4 })
      expect(podsOf('kv').filter(({ output }) => output.includes('configuration warning'))).toEqual([])

      const viaService = `--endpoints base-kv.kv.svc.cluster.local:${parse(readFileSync(join(home, 'values.yaml'), 'utf8')).ports.rpc}`
      await ok(`kubectl exec base-kv-0 -- base-kv put later value ${viaService} --timeout 60s`)

      const volume = volumeFolder(
        plane,
        await plane.call<Claim>('GET', '/api/v1/namespaces/kv/persistentvolumeclaims/base-kv-backups'),
      )
      mkdirSync(join(volume, 'base-kv/20200101T000000Z'), { recursive: true })
      await ok(backUp!)
      const backups = readdirSync(join(volume, 'base-kv')).filter((name) => name !== '.lock')
      expect(backups).toEqual([expect.not.stringMatching(/^2020/)])
      const name = `base-kv/${backups[0]}`
      const job = podsOf('kv').at(-1)!
      expect(job.output).toContain(`kept ${name}`)
      // The Job has its token and the CA, but not the nodes' key.
      expect(readdirSync(join(job.env!.BASE_KV_TLS_CA!, '..')).sort()).toEqual(['ca.crt', 'token'])
      await ok('kubectl exec base-kv-0 -- base-kv put greeting overwritten --timeout 60s')

      const refusal = async (script: string) => (await shell(script, name)).stderr
      expect(await refusal(restore!.replace('helm install', 'helm upgrade'))).toContain('the release has nodes')
      const [uninstall, awaitPods, deleteClaims] = remove!.split('\n')
      await ok(`${uninstall}\n${awaitPods}`)
      expect(await refusal(restore!)).toContain('belongs to the old cluster')
      await ok(deleteClaims!)
      await ok(restore!, name)
      expect(await refusal(start!.replace('--set bootstrap.enabled=false', ''))).toContain(
        'requires bootstrap.enabled=false',
      )

      // The empty nodes start first and find each other.
      kubelet.held.add('base-kv-0')
      const started = ok(start!)
      const empty = () =>
        [1, 2].map((i) => kubelet.pod('kv', `base-kv-${i}`)!).filter(({ exitCode }) => exitCode === undefined)
      await waitFor(
        'two empty nodes have met',
        () => empty().filter(({ output }) => output.includes('a member joined')).length === 2,
      )
      expect(empty().map(({ isReady }) => isReady)).toEqual([false, false])
      kubelet.held.clear()
      expect(await started).toMatch(/hello\n$/)
      await waitFor('the data is replicated', async () => (await status()).faultTolerance === 1)
    },
    TEST_TIMEOUT_MS,
  )
})
