/** examples/python/client.py and the Python section of docs/http-keys.md, against three nodes. */
import { execFile, spawn, spawnSync } from 'node:child_process'
import { cpSync, readFileSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { createInterface } from 'node:readline'
import { promisify } from 'node:util'
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import { root } from '../harness/cli.ts'
import { still, TestCluster } from '../harness/cluster.ts'
import { temporaryFolder } from '../harness/temporary-folder.ts'

// .ci/run installs the tools in this directory.
const PATH = [join(root, '.cache/python/bin'), process.env.PATH].join(delimiter)

function isInstalled(subject: string, command: string): boolean {
  const isFound = spawnSync('sh', ['-c', command], { env: { ...process.env, PATH } }).status === 0
  if (!isFound) process.stderr.write(`skipped, the Python example: ${subject} is not installed\n`)
  return isFound
}

const hasPython = isInstalled(
  'Python 3.12 or later with grpcio-tools',
  'python3 -c "import grpc_tools, sys; assert sys.version_info >= (3, 12)"',
)
const withRuff = isInstalled('ruff', 'ruff --version') ? test : test.skip
const withPython = hasPython ? describe : describe.skip

const section = readFileSync(join(root, 'docs/http-keys.md'), 'utf8').split('### Python')[1]!
const blocks = Array.from(section.matchAll(/^```\w+\n([^]*?)^```/gm), ([, code]) => code!)
const block = (text: string): string => blocks.find((code) => code.includes(text))!
const upTo = (length: number): number[] => Array.from({ length }, (_, at) => at + 1)

withRuff('the example passes the linter and is formatted', () => {
  const command = '(ruff check --no-cache --quiet && ruff format --no-cache --quiet --diff) 2>&1'
  const { status, stdout } = spawnSync('sh', ['-c', command], { cwd: root, env: { ...process.env, PATH } })
  expect([status, String(stdout)]).toEqual([0, ''])
})

withPython('with a cluster', () => {
  let folder: ReturnType<typeof temporaryFolder>
  let cluster: TestCluster
  const options = () => ({
    cwd: folder.path,
    env: { ...process.env, PATH, BASE_KV_ENDPOINTS: cluster.endpoints.join(), no_grpc_proxy: '127.0.0.1' },
  })
  const run = async (command: string, ...args: string[]) => (await promisify(execFile)(command, args, options())).stdout

  beforeAll(async () => {
    folder = temporaryFolder()
    cluster = await TestCluster.start({ nodes: 3, env: still, failover: true })
    for (const name of ['proto', 'examples/python'])
      cpSync(join(root, name), join(folder.path, name), { recursive: true })
    await run('sh', '-ec', block('protoc').replace(/^pip install .*/m, ''))
  })
  afterAll(async () => {
    await cluster?.close()
    folder?.remove()
  })

  test("the manual's first program runs", async () => {
    const code = block('import grpc')
      .replace('127.0.0.1:7701', cluster.endpoints[0]!)
      .replaceAll('timeout=5', 'timeout=60')
    expect(await run('python3', '-c', code)).toBe("b'Ada'\nb'user/1' b'Ada'\n")
  })

  test("the example runs with the manual's command", async () => {
    const printed = await run('sh', '-ec', block('client.py'))
    expect(printed).toBe('users: 10000\nvisits: 1\nwatched: example/reports/latest = 1 visits\n')
  })

  test('it takes each form of BASE_KV_ENDPOINTS, and starts although the name of a stopped node does not resolve', async () => {
    const code = `
import socket, grpc
from examples.python.client import connect
def resolve(host):
    if host == "stopped": raise socket.gaierror()
    return f"ip-{host}"
socket.gethostbyname = resolve
grpc.insecure_channel = lambda target, options: target
print(connect(["a", " b:7702", "stopped:7701", "http://c:7703"]))
try: connect(["stopped"])
except ConnectionError as error: print(error)`
    expect(await run('python3', '-c', code)).toBe(
      'ipv4:ip-a:7701,ip-b:7702,ip-c:7703\nnone of the endpoints has an IPv4 address\n',
    )
  })

  test('its functions go on, and lose and repeat nothing, while each node freezes and the leader is killed', async () => {
    const { cwd, env } = options()
    const child = spawn('python3', [join(root, 'test/harness/python_example_load.py'), cluster.endpoints.join()], {
      cwd,
      env: { ...env, PYTHONPATH: ['.', 'examples/python'].join(delimiter) },
      stdio: ['pipe', 'pipe', 'inherit'],
    })
    using _child = { [Symbol.dispose]: () => void child.kill('SIGKILL') }
    const lines = createInterface(child.stdout)[Symbol.asyncIterator]()
    const progress = async (): Promise<void> => {
      child.stdin.write('\n')
      expect((await lines.next()).value).toBe('progress')
    }

    await progress()
    // The watch is on one of the nodes, and one of them leads.
    for (const name of ['n1', 'n2', 'n3']) {
      cluster.signal(name, 'SIGSTOP')
      await progress().finally(() => cluster.signal(name, 'SIGCONT'))
      await cluster.ready(name)
      await progress()
    }
    await cluster.stop(await cluster.leader(), 'SIGKILL')
    await progress()

    child.stdin.end()
    const { increments, watched, locked, loaded }: Record<string, number[]> = JSON.parse((await lines.next()).value)
    expect(increments).toEqual(upTo(increments!.length))
    expect(watched).toEqual(increments)
    expect(locked!.toSorted((a, b) => a - b)).toEqual(upTo(locked!.length))
    expect(await cluster.kv.count({ prefix: 'loaded/' })).toBe(loaded!.reduce((sum, keys) => sum + keys))
  }, 600_000)
})
