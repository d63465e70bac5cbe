/** The dashboard in Chromium, against three real nodes with access control. Each test has a page of its own. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from '@jest/globals'
import type { Browser, Page } from 'playwright-core'
import { hashToken } from '@base-kv/access'
import { until } from '@base-kv/test-kit'
import { chromiumPath, launchBrowser } from '../harness/browser.ts'
import { allStores, runs, still, TestCluster } from '../harness/cluster.ts'
import { temporaryFolder } from '../harness/temporary-folder.ts'

const ADMIN = 'admin-token-of-this-test'
const READER = 'reader-token-of-this-test'
const TENANT = 'tenant-token-of-this-test'
const MARKUP = '<script>alert(1)</script>'

if (!chromiumPath) process.stderr.write('skipped, dashboard: no chromium on PATH; install it or set CHROME_BIN\n')
;(chromiumPath ? describe : describe.skip)('the dashboard', () => {
  let folder: ReturnType<typeof temporaryFolder>
  let nodes: TestCluster
  let browser: Browser
  let page: Page
  const violations: string[] = []

  const origin = (node = 'n1') => `http://${nodes.adminAddress(node)}`
  const cli = (...args: string[]) => nodes.ok(args, { inProcess: true })
  const panel = (name: string) => page.getByRole('region', { name, exact: true })
  const shows = (name: string, text: string | RegExp) => panel(name).getByText(text).first().waitFor()
  const click = (name: string) => page.getByRole('button', { name, exact: true }).click()
  const replicas = (name: RegExp, count: number) =>
    until(`${count} replicas match ${name}`, async () => (await page.getByRole('img', { name }).count()) === count)

  async function open(view: string) {
    await page.goto(`${origin()}/ui/#/${view}`)
    await page.locator(`nav [aria-current=page][href^="#/${view.split('?')[0]}"]`).waitFor()
  }

  async function signIn(token: string) {
    await page.getByLabel('Token').fill(token)
    await Promise.all([page.waitForEvent('load'), click('Sign in')])
  }

  const signInAsAdmin = () => page.addInitScript((token) => sessionStorage.setItem('base-kv.token', token), ADMIN)

  async function confirm(verb: string) {
    await click(verb)
    await until('the dialog closes', async () => {
      const [text] = await page.getByRole('dialog').allInnerTexts()
      if (text !== undefined) throw new Error(text)
      return true
    })
  }

  async function openRange(key: string) {
    await open('overview')
    await open('ranges')
    await page.getByLabel('Search by key').fill(key)
    await until('one range is found', async () => (await panel('Placement').getByRole('link').count()) === 1)
    await panel('Placement').getByRole('link').press('Enter')
  }

  async function prepareSplit(key: string) {
    await openRange(key)
    await click('Split…')
    await page.getByLabel('First key of the right half').fill(key)
  }

  /** Every test starts with all nodes running, and with one range of three voters. */
  async function restoreCluster() {
    for (const { name, pid } of nodes.nodes()) if (!runs(pid)) nodes.startNode(name)
    await nodes.ready()
    await cli('balancer', 'disable', 'replica-count')
    await nodes.admin('n1', '/store/balancer/rules?store_name=kv.store&balancer_factory_class=replica-count', {
      method: 'DELETE',
    })
    await nodes.replicated()
    const [first, ...others] = await nodes.ranges()
    for (const { id } of others) await nodes.kv.merge({ leftId: first!.id, rightId: id })
    if (first!.voters.length < 3) await nodes.kv.changeReplicas({ rangeId: first!.id, voters: nodes.names })
  }

  beforeAll(async () => {
    folder = temporaryFolder()
    const file = join(folder.path, 'users.yaml')
    const users = {
      admin: { tokens: [hashToken(ADMIN)], grants: [{ role: 'admin' }] },
      tenant: { tokens: [hashToken(TENANT)], grants: [{ role: 'read', store: 'kv.store', prefix: 'tenant/' }] },
      reader: { tokens: [hashToken(READER)], grants: [{ role: 'read', store: 'kv.store' }] },
    }
    writeFileSync(file, JSON.stringify({ users }), { mode: 0o600 })
    const auth = { BASE_KV_AUTH_FILE: file, BASE_KV_AUTH_NODE_TOKEN: 'node-token-of-this-test', BASE_KV_TOKEN: ADMIN }
    nodes = await TestCluster.start({ env: { ...allStores, ...still, ...auth }, failover: true })
    browser = await launchBrowser()
  }, 180_000)

  beforeEach(async () => {
    page = await browser.newPage({ locale: 'en-US', colorScheme: 'dark' })
    page.setDefaultTimeout(60_000)
    const own = `${origin()}/`
    page.on('pageerror', (error) => violations.push(String(error)))
    page.on('request', (request) => request.url().startsWith(own) || violations.push(request.url()))
    page.on('console', (line) => /Content.Security|Trusted/i.test(line.text()) && violations.push(line.text()))
  })

  afterEach(async () => {
    await page.close()
    await restoreCluster()
    expect(violations.splice(0)).toEqual([])
  })

  afterAll(async () => {
    await browser?.close()
    await nodes?.close()
    folder.remove()
  })

  test('is small, has a strict content security policy and serves only its own files', async () => {
    const get = (name: string, headers = {}) => fetch(`${origin()}/ui/${name}`, { headers })
    const files = await Promise.all(['', 'app.js', 'app.css', 'icon.svg'].map((name) => get(name)))
    await Promise.all(files.map((file) => file.text()))
    expect(files.map(({ headers }) => headers.get('content-encoding'))).toEqual(Array(4).fill('gzip'))
    expect(files.reduce((sum, { headers }) => sum + Number(headers.get('content-length') ?? NaN), 0)).toBeLessThan(
      150_000,
    )
    expect(files[0]!.headers.get('content-security-policy')).toMatch(/^default-src 'none'(?!.*unsafe)/)
    expect(await (await get('licenses.txt', { 'accept-encoding': 'identity' })).text()).toMatch(
      /preact[^]*MIT[^]*uplot/,
    )
    expect((await get('..%2Findex.js')).status).toBe(404)
  })

  test('asks for a token, and lets a reader simulate but not change', async () => {
    await page.goto(origin())
    await signIn('wrong')
    await page.getByText('the token is not valid').waitFor()
    await signIn(READER)
    await shows('Nodes', 'n3')
    await page.getByText('Cluster health requires').waitFor()
    await open('balancers')
    await page.getByLabel('Lose').selectOption('node:n3')
    await shows('What if', 'Every range keeps its quorum')
    await prepareSplit('m')
    await click('Split')
    await page.getByRole('dialog').getByText('requires the role admin').waitFor()
    await page.keyboard.press('Escape')
    await Promise.all([page.waitForEvent('load'), click('Sign out')])
    await signIn(ADMIN)
    await open('overview')
    await shows('Health', '✓ Healthy')
  })

  test('shows every service, and remembers the theme', async () => {
    await signInAsAdmin()
    await open('ranges')
    await click('Light theme')
    await page.reload()
    await page.locator('html[data-theme=light]').waitFor()
    for (const service of allStores.BASE_KV_STORES.split(',').reverse()) {
      await page.getByLabel('Service').selectOption(service)
      await until(async () => (await page.title()).includes(service))
      await replicas(/leader|voter/, 3)
      expect(page.url()).toContain(`store=${service}`)
    }
  })

  test('splits at markup and binary keys, shows them as text and their load in the heat map, and merges', async () => {
    await signInAsAdmin()
    for (const key of ['hex:ff00', MARKUP]) {
      await prepareSplit(key)
      await confirm('Split')
      await shows('Placement', key)
      await panel('Placement').locator('tr[aria-current=true]').waitFor()
    }
    await shows('Range', 'range-split')
    await panel('Placement').getByRole('link', { name: 'hex:ff00' }).click()
    await shows('Range', 'To merge this last range, select the one before it')
    await open('overview')
    await shows('Timeline', `was split at "${MARKUP}"`)
    expect(await page.locator('body script').count()).toBe(0)

    const writeUntil = (name: string, text: RegExp) =>
      until(`${name} shows ${text}`, async () => {
        await Promise.all(Array.from({ length: 20 }, (_, i) => nodes.kv.put(`key${i}`, 'value')))
        return text.test((await panel(name).textContent()) ?? '')
      })
    await writeUntil('Throughput', /Writes [1-9]/)
    await writeUntil('Latency', /Write p99 \d/)
    await open('heat')
    await writeUntil('Load by key and time', /Busiest now: \S+ keys\/s from <script>\S+ to hex:ff00/)
    await page.getByRole('application').press('ArrowDown')
    await shows('Load by key and time', /from hex:ff00 to \(end\)/)
    await page.getByLabel('Load', { exact: true }).selectOption('writes')
    const { x, y, height } = (await page.getByRole('application').boundingBox())!
    await page.mouse.move(x + 20, y + 0.4 * height)
    await page.mouse.down()
    await page.mouse.move(x + 20, y + 0.6 * height)
    await page.mouse.up()
    await page.waitForURL(/measure=writes&from=%3Cscript.*&to=hex%3Aff00$/)
    await click('All keys')
    await page.waitForURL(/measure=writes$/)

    await openRange('key')
    await click('Merge…')
    await confirm('Merge')
    await open('overview')
    await shows('Timeline', '(starting at "hex:ff00") was merged')
  })

  const kv = (path: string, init: RequestInit = {}) =>
    fetch(`${origin('n2')}/kv${path}`, { ...init, headers: { authorization: `Bearer ${ADMIN}` } })
  const put = async (path: string, body: string | Uint8Array<ArrayBuffer>) =>
    expect((await kv(`/${path}`, { method: 'PUT', body })).status).toBe(200)
  const entry = async (key: string) =>
    ((await (await kv(`?${new URLSearchParams({ prefix: key })}`)).json()) as { items: Record<string, unknown>[] })
      .items[0]
  const valueField = () => page.getByRole('dialog').getByRole('textbox', { name: 'Value' })

  test('pages through keys, and creates, follows, edits and deletes one', async () => {
    await Promise.all(Array.from({ length: 60 }, (_, i) => nodes.kv.put(`page/${100 + i}`, 'v')))
    await signInAsAdmin()
    await open('keys?prefix=page/')
    await shows('Keys', /^149$/)
    await click('Next')
    await shows('Keys', /^150$/)
    expect(await panel('Keys').getByRole('table').getByRole('link').count()).toBe(10)
    await click('Previous')
    await shows('Keys', /^100$/)

    const key = `page/../${MARKUP}\u202e+%`
    await click('New key…')
    await page.getByRole('textbox', { name: 'Key', exact: true }).fill(key)
    await valueField().fill(`${MARKUP}\n\u202e`)
    await confirm('Create')
    await shows('Keys', '../')
    await shows('Key', `${MARKUP}\\u{202e}+%`)
    await shows('Key', `${MARKUP} \\u{202e}`)
    expect(await page.locator('body script').count()).toBe(0)
    expect(await entry(key)).toMatchObject({ key, value: `${MARKUP}\n\u202e` })

    await click('Edit…')
    await valueField().fill('mine')
    await nodes.kv.put(key, 'theirs')
    await shows('Key', 'theirs')
    await click('Save')
    await page.getByRole('dialog').getByText('was changed while you edited it').waitFor()
    await page.keyboard.press('Escape')
    expect(await valueField().inputValue()).toBe('mine')
    expect(await entry(key)).toMatchObject({ value: 'theirs' })
    await confirm('Overwrite')
    await shows('Key', 'mine')

    await click('Delete…')
    await confirm('Delete')
    await shows('Key', 'does not exist')
    expect(await entry(key)).toBeUndefined()
  })

  test('overwrites a key only through a button that a repeated Enter does not reach', async () => {
    await put('taken', 'theirs')
    await signInAsAdmin()
    await open('keys')
    let writes = 0
    page.on('request', (request) => request.method() === 'PUT' && writes++)
    const pressEnterAfter = async (value: string) => {
      await page.getByRole('dialog').getByText(value, { exact: true }).waitFor()
      await page.getByText('nothing was saved').waitFor()
      await page.keyboard.press('Enter')
    }
    await click('New key…')
    await valueField().fill('mine')
    await page.getByRole('textbox', { name: 'Key', exact: true }).fill('taken')
    await page.keyboard.press('Enter')
    await pressEnterAfter('theirs')
    await put('taken', 'newer')
    await page.getByRole('button', { name: 'Overwrite' }).press('Enter')
    await pressEnterAfter('newer')
    expect([writes, (await entry('taken'))?.value]).toEqual([2, 'newer'])
    await confirm('Overwrite')
    expect([writes, (await entry('taken'))?.value]).toEqual([3, 'mine'])
  })

  test('asks for a new expiry if the edited key has expired', async () => {
    await put('expiring?ttl_ms=600000', 'old')
    await signInAsAdmin()
    await open('keys?key=expiring')
    await click('Edit…')
    await valueField().fill('mine')
    await put('expiring?ttl_ms=1000', 'old')
    await shows('Key', 'does not exist')
    await click('Save')
    await click('Create again')
    await page.getByLabel('seconds').and(page.locator(':invalid:focus')).fill('7200')
    expect(await entry('expiring')).toBeUndefined()
    await confirm('Create again')
    expect((await entry('expiring'))?.ttlMs).toBeGreaterThan(600_000)
  })

  const row = (name: string) =>
    panel('Keys')
      .getByRole('row')
      .filter({ has: page.getByRole('link', { name, exact: true }) })
  const follow = (name: string) => panel('Keys').getByRole('link', { name, exact: true }).click()
  const putAll = (keys: string[]) => nodes.kv.batch(keys.map((key) => ({ put: { key, value: 'four' } })))

  test('groups keys into folders with their totals, and tells similar names apart', async () => {
    await putAll(Array.from({ length: 3_000 }, (_, i) => `tree/app/${i}`))
    await putAll(Array.from({ length: 60 }, (_, i) => `tree/zoo/${100 + i}/name`))
    await putAll(['tree/', 'tree/a', 'tree/a ', 'tree/a\u00a0', 'tree/<img src=x>/b'])
    await signInAsAdmin()
    await open('keys')
    await follow('tree/')
    await row('zoo/').getByText('240 B').waitFor()
    expect(
      (await panel('Keys').locator('tbody tr').allInnerTexts()).map((text) => text.replace(/\s+/g, ' ').trim()),
    ).toEqual([
      '(the folder’s own key) 4 B –',
      '<img src=x>/ 1 4 B',
      'a 4 B –',
      'a␣ 4 B –',
      'app/ 1,000+ 3.9 KiB+',
      'a\\u{a0} 4 B –',
      'zoo/ 60 240 B',
    ])
    await follow('zoo/')
    await click('Next')
    await row('150/').waitFor()
    await click('Previous')
    await follow('100/')
    await follow('name')
    await shows('Key', 'tree/zoo/100/name')
    await follow('tree/')
    await nodes.kv.put('tree/new/key', 'seven b')
    await row('new/').getByText('7 B').waitFor()
  })

  test('formats JSON without changing it, and keeps mixed line ends through typing', async () => {
    const stored = '{"id":12345678901234567890,\r\n"id":2,\n"c":3,\r\n"d":4}\r\n'
    await put('json', stored)
    await signInAsAdmin()
    await open('keys?key=json')
    const shown = () => panel('Key').locator('pre').textContent()
    expect(await shown()).toBe('{\n  "id": 12345678901234567890,\n  "id": 2,\n  "c": 3,\n  "d": 4\n}')
    await page.getByLabel('Format JSON').uncheck()
    expect(await shown()).toBe(stored.replaceAll('\r', ''))
    await click('Edit…')
    await page.getByText('The text has mixed line ends').waitFor()
    for (const key of ['Control+Home', 'End', 'Enter']) await valueField().press(key)
    await valueField().pressSequentially('"b":1,')
    await confirm('Save')
    expect(await entry('json')).toMatchObject({ value: stored.replace('\r\n', '\r\n"b":1,\r\n') })
  })

  test('warns before it saves broken JSON over valid JSON', async () => {
    await put('settings', '{"a":1}')
    await signInAsAdmin()
    await open('keys?key=settings')
    await click('Edit…')
    const warning = page.getByText('this text is not valid JSON')
    await valueField().waitFor()
    expect(await warning.count()).toBe(0)
    await valueField().fill('{"a":')
    await warning.waitFor()
    await confirm('Save')
    expect(await entry('settings')).toMatchObject({ value: '{"a":' })
  })

  test('lets the user leave an unanswered change, and reports its outcome as unknown', async () => {
    await put('unanswered', 'old')
    await signInAsAdmin()
    await open('keys?key=unanswered')
    await page.route('**/kv/?key=unanswered', () => {})
    await click('Edit…')
    await valueField().fill('new')
    await click('Save')
    await page.getByText('Closing this dialog does not cancel the change').waitFor()
    expect(await page.getByRole('dialog').getByRole('button', { name: 'Close' }).isEnabled()).toBe(true)
    await page.getByText('the outcome is unknown').waitFor()
    expect(await valueField().inputValue()).toBe('new')
  })

  test('follows a key in more windows than the browser has connections', async () => {
    await put('windows/key', 'before')
    await using context = await browser.newContext()
    await context.addInitScript((token) => sessionStorage.setItem('base-kv.token', token), ADMIN)
    context.setDefaultTimeout(60_000)
    for (let count = 0; count < 7; count++) {
      const window = await context.newPage()
      await window.goto(`${origin()}/ui/#/keys?prefix=windows/&key=windows/key`)
      await window.getByText('before').waitFor()
    }
    await put('windows/key', 'after')
    for (const window of context.pages()) await window.getByText('after').waitFor()
  })

  test('keeps the TTL, the lease and the bytes of an edited key', async () => {
    await put('edit/lease?ttl_ms=600000', '')
    await put('edit/ttl?ttl_ms=600000', Uint8Array.of(0xff, 0))
    await put('edit/attached?lease=edit/lease', 'a\r\n')
    await signInAsAdmin()
    for (const key of ['edit/ttl', 'edit/attached']) {
      await open(`keys?prefix=edit/&key=${key}`)
      await shows('Key', key)
      await click('Edit…')
      await valueField().fill(`${await valueField().inputValue()} 41`)
      await confirm('Save')
    }
    expect(await entry('edit/ttl')).toMatchObject({ value: 'hex:ff0041', ttlMs: expect.any(Number) })
    expect(await entry('edit/attached')).toMatchObject({ value: 'a\r\n 41', lease: { key: 'edit/lease' } })
  })

  /** Runs a navigation, and answers the question that it must cause. */
  const answer = (reply: 'accept' | 'dismiss', navigate: () => Promise<unknown>) =>
    Promise.all([page.waitForEvent('dialog').then((question) => question[reply]()), navigate()])
  const back = () => page.evaluate('history.back()')

  test('asks before Back or a reload discards an edited value, and keeps it when the token expires', async () => {
    await put('unsaved/key', 'old')
    await signInAsAdmin()
    await open('keys?prefix=unsaved/')
    await follow('key')
    await click('Edit…')
    await valueField().fill('mine')
    for (const navigate of [back, back, () => page.evaluate('location.reload()')]) {
      await answer('dismiss', navigate)
      await until(async () => /key=unsaved/.test(await page.evaluate('location.hash')))
      expect(await valueField().inputValue()).toBe('mine')
    }
    await page.route('**/store/placement?*', (route) => route.fulfill({ status: 401, json: {} }))
    await page.getByText('Stale data').waitFor()
    expect(await valueField().inputValue()).toBe('mine')
    await answer('accept', back)
    await page.getByLabel('Token').waitFor()
    expect(await entry('unsaved/key')).toMatchObject({ value: 'old' })
  })

  test('asks before a link, the Service menu or signing out discards an edited rule', async () => {
    await signInAsAdmin()
    await open('balancers?balancer=replica-count')
    const [field, menu] = [page.getByLabel('votersPerRange'), page.getByLabel('Service')]
    const leave = () => page.getByRole('link', { name: 'Overview' }).click()
    await field.fill('5')
    await page.getByLabel('Lose').selectOption('node:n3')
    await shows('What if', 'Every range keeps its quorum')
    for (const navigate of [leave, () => menu.selectOption('dist.worker'), () => click('Sign out')]) {
      await answer('dismiss', navigate)
      await until(async () => (await menu.inputValue()) === 'kv.store')
      expect(await field.inputValue()).toBe('5')
    }
    await click('Discard')
    await leave()
    await shows('Nodes', 'n3')
  })

  test('finds a range by its short ID, and shows its full ID', async () => {
    await signInAsAdmin()
    await openRange('r0')
    await shows('Placement', /^r0$/)
    await shows('Range', (await nodes.range()).id)
  })

  test('leads a user with a grant for a prefix to its keys from every view, and refuses the rest', async () => {
    await put('tenant/a', 'v')
    expect((await nodes.admin('n1', '/prefixes')).json).toEqual({ prefixes: [''] })
    await page.goto(origin())
    await signIn(TENANT)
    await row('a').waitFor()
    for (const view of ['overview', 'keys', 'keys?prefix=other/']) {
      await open(view)
      await page.getByText('You have access to the keys that start with').waitFor()
      expect(await page.getByRole('alert').count()).toBe(0)
      await page.getByRole('link', { name: 'tenant/' }).click()
      await row('a').waitFor()
    }
    await panel('Keys').getByRole('link', { name: 'a', exact: true }).click()
    await click('Delete…')
    await click('Delete')
    await page.getByRole('dialog').getByRole('alert').waitFor()
    expect(await entry('tenant/a')).toBeDefined()
  })

  test('shows the resources of nodes, drains one, and fits a phone', async () => {
    await signInAsAdmin()
    await page.setViewportSize({ width: 375, height: 700 })
    await open('overview')
    await panel('Nodes')
      .getByRole('row')
      .filter({ has: page.getByRole('button', { name: 'Drain n3', exact: true }) })
      .locator('[data-label=Memory]')
      .getByText('MiB')
      .waitFor()
    await click('Drain n3')
    await confirm('Drain')
    await shows('Nodes', /^drained$/)
    await shows('Timeline', 'n3 was drained')
    await openRange('key')
    await until('n3 leads no more', async () => (await page.getByRole('img', { name: /n[12]: leader/ }).count()) === 1)
    await click('Transfer leadership…')
    expect(await page.getByLabel('New leader').locator('option').allInnerTexts()).toEqual([
      expect.stringMatching(/n[12]/),
    ])
    await click('Cancel')
    await open('overview')
    await click('Undrain n3')
    await confirm('Undrain')
    await page.getByRole('button', { name: 'Drain n3', exact: true }).waitFor()
    const detail = `ranges?range=${(await nodes.range()).id}`
    for (const view of ['overview', `keys?key=${'k'.repeat(300)}`, detail, 'heat', 'balancers']) {
      await open(view)
      await page.getByText('Loading…').first().waitFor({ state: 'detached' })
      expect([view, await page.evaluate('document.documentElement.scrollWidth')]).toEqual([view, 375])
    }
  })

  test('shows the new leader after the leader is killed', async () => {
    await signInAsAdmin()
    await openRange('key')
    await click('Transfer leadership…')
    // Not n1, which serves the page.
    const [victim] = await page.getByLabel('New leader').selectOption({ index: 1 })
    await confirm('Transfer')
    await replicas(new RegExp(`${victim}: leader`), 1)
    await nodes.stop(victim!, 'SIGKILL')
    await replicas(new RegExp(`${victim}: voter, down`), 1)
    await until('the page and the client name the same new leader', async () => {
      const leader = (await nodes.range()).leader?.node
      return page.getByRole('img', { name: `${leader}: leader` }).isVisible()
    })
    await open('overview')
    await shows('Health', 'Degraded')
    await shows('Health', /^kv.store: 1 of 1 range is under-replicated/)
    await shows('Timeline', `${victim} is unreachable`)
    await shows('Timeline', /^Elected [\d.]+ m?s after the /)
    await open('balancers')
    await shows('Decision log', `No answer from ${victim}:`)
    await open('overview')
    nodes.startNode(victim!)
    await shows('Health', '✓ Healthy')
  })

  test.each([390, 412])('gives an event the full width at %i px, and keeps buttons together', async (phoneWidth) => {
    await signInAsAdmin()
    await page.setViewportSize({ width: phoneWidth, height: 700 })
    const json = [{ atMs: 0, kind: 'up', message: 'n2 is reachable' }]
    await page.route('**/store/history/events?*', (route) => route.fulfill({ json }))
    await open('overview')
    const { width } = (await page.getByText('n2 is reachable').boundingBox())!
    await open('balancers')
    const balancer = page.getByRole('group', { name: 'replica-count' })
    await balancer.getByText('disabled').waitFor()
    const topOf = async (name: string) => (await balancer.getByRole('button', { name }).boundingBox())!.y
    expect({ isWide: width > 300, top: await topOf('Enable…') }).toEqual({ isWide: true, top: await topOf('Rules') })
  })

  test('shows the verdict on every view', async () => {
    await signInAsAdmin()
    await open('keys')
    const header = page.getByRole('banner')
    await header.getByText('Healthy').waitFor()
    for (const name of ['n2', 'n3']) await nodes.stop(name, 'SIGKILL')
    for (const view of ['keys', 'ranges', 'heat', 'balancers', 'overview']) {
      await open(view)
      await header.getByText('Unavailable').waitFor()
      expect(await header.locator('.good').count()).toBe(0)
    }
    await nodes.stop('n1', 'SIGKILL')
    await header.getByText('Unknown').waitFor()
  })

  test('counts the under-replicated and the unavailable ranges', async () => {
    await signInAsAdmin()
    await open('overview')
    await shows('Health', /^Under-replicated0$/)
    await nodes.stop('n3', 'SIGKILL')
    await shows('Health', /^Under-replicated1$/)
    await shows('Health', /^Unavailable0$/)
    await nodes.stop('n2', 'SIGKILL')
    await shows('Health', /^Unavailable1$/)
    await panel('Health').locator('dd.bad').waitFor()
    for (const name of ['n2', 'n3']) await shows('Health', new RegExp(`^node ${name} .* is unreachable$`))
  })

  test('does not claim that an outage filled its interval of the heat map', async () => {
    await signInAsAdmin()
    const json = {
      intervalMs: 5_000,
      keys: [''],
      columns: [{ atMs: Date.now(), spans: [[0, 7, 1]], unavailable: [0] }],
    }
    await page.route('**/store/history/heat?*', (route) => route.fulfill({ json }))
    await open('heat')
    await page.getByRole('application').press('ArrowDown')
    await shows('Load by key and time', 'unavailable at some point from (start)')
  })

  test('says how to run a suggested command in a clone', async () => {
    await signInAsAdmin()
    await open('overview')
    await nodes.stop('n3', 'SIGKILL')
    await shows('Health', 'Degraded')
    expect(await panel('Health').innerText()).not.toContain('decommission')
    await nodes.stop('n2', 'SIGKILL')
    await shows('Health', 'base-kv cluster recover')
    await page.getByText('bin/base-kv', { exact: true }).waitFor()
  })

  test('keeps the failure of a node in view while transfers follow it', async () => {
    await signInAsAdmin()
    await nodes.stop('n3', 'SIGKILL')
    const events = [
      { kind: 'down', node: 'n3', message: 'n3 is unreachable' },
      ...Array.from({ length: 10 }, (_, i) => ({
        kind: 'election',
        message: `election ${i}`,
        failover: { ms: 120, wasIdle: true },
      })),
      ...Array.from({ length: 30 }, (_, i) => ({ kind: i % 2 ? 'transfer' : 'split', message: `${MARKUP} ${i}` })),
    ].map((event, atMs) => ({ ...event, atMs }))
    await page.route('**/store/history/events?*', (route) => route.fulfill({ json: events }))
    await open('overview')
    const rows = panel('Timeline').getByRole('listitem')
    await until('the events are folded', async () => (await rows.count()) === 3)
    await shows('Timeline', 'Elected up to 120 ms after the idle range noticed the failure')
    await panel('Timeline').getByText('29 similar events').click()
    await shows('Timeline', `${MARKUP} 0`)
    nodes.startNode('n3')
    await until('each event has a row again', async () => (await rows.count()) === events.length)
  })

  test('rejects an invalid rule at its field, previews a valid one, and shows the replicas move', async () => {
    await signInAsAdmin()
    await open('balancers?balancer=replica-count')
    const balancer = page.getByRole('group', { name: 'replica-count' })
    await balancer.getByRole('button', { name: 'Enable…' }).click()
    await confirm('Apply')
    await balancer.getByText('enabled', { exact: true }).waitFor()
    const field = balancer.getByLabel('votersPerRange')
    await field.fill('2')
    await click('Preview…')
    await balancer.getByRole('alert').waitFor()
    const reason = page.locator(`[id="${await field.getAttribute('aria-describedby')}"]`)
    expect(await reason.innerText()).toContain('votersPerRange is 2; expected an odd')

    await until('the balancers see every node', async () => {
      const { json } = await nodes.admin<{ moveCount: number }>('n1', '/store/balancer/what-if', {
        method: 'POST',
        body: JSON.stringify({ rules: { 'replica-count': { votersPerRange: 1 } } }),
      })
      return json.moveCount > 0
    })
    await field.fill('1')
    await click('Preview…')
    await page
      .getByRole('dialog')
      .getByText(/^[1-9]\d* moves?,/)
      .waitFor()
    await page.locator('dialog .badge.warn').getByText('1 range would no longer tolerate a failure').waitFor()
    expect((await nodes.range()).voters).toHaveLength(3)
    await confirm('Apply')
    await open('ranges')
    await replicas(/leader|voter/, 1)
    await open('balancers')
    await shows('Decision log', /^replica-count/)
  })

  test('marks rules that are not in effect', async () => {
    await signInAsAdmin()
    await open('balancers?balancer=range-split')
    const balancer = page.getByRole('group', { name: 'range-split' })
    await balancer
      .getByText(/^Not set: /)
      .first()
      .waitFor()
    expect(await balancer.getByLabel('maxSizePerRange', { exact: true }).inputValue()).toBe('')
    expect(await balancer.innerText()).toContain('Default: 2 to 16 GiB.')
  })

  test('takes a rule with a unit, and shows its override before the nodes report it', async () => {
    await signInAsAdmin()
    await open('balancers?balancer=range-split')
    const balancer = page.getByRole('group', { name: 'range-split' })
    const field = balancer.getByLabel('maxSizePerRange', { exact: true })
    const marks = balancer.locator('.rule .badge')
    const change = async (text: string) => {
      await field.fill(text)
      await click('Preview…')
      await confirm('Apply')
    }
    expect([await field.getAttribute('placeholder'), await marks.count()]).toEqual(['automatic', 0])
    await page.route('**/store/balancer?*', () => {})
    await change('32MiB')
    await marks.getByText('override').waitFor()
    expect(await field.inputValue()).toBe(String(32 * 2 ** 20))
    await change('')
    await marks.waitFor({ state: 'detached' })
    expect(await field.inputValue()).toBe('')
  })

  test('shows a command in a reason as code', async () => {
    await signInAsAdmin()
    const balancers = [{ shortName: 'b', status: 'ok', reason: 'at "`k`"; run `base-kv x`', nextAttemptInMs: null }]
    await page.route('**/store/balancer/why?*', (route) => route.fulfill({ json: { ranges: [{ balancers }] } }))
    await openRange('key')
    await shows('Range', 'at "`k`"; run base-kv x')
  })

  test('marks its data stale when the serving node dies, links to the others and reconnects', async () => {
    await signInAsAdmin()
    await open('ranges?sort=load')
    await replicas(/leader|voter/, 3)
    await nodes.stop('n1', 'SIGKILL')
    const banner = page.getByRole('alert').filter({ hasText: 'Stale data' })
    expect(await banner.getByRole('link', { name: 'n2' }).getAttribute('href')).toBe(
      `${origin('n2')}/ui/#/ranges?sort=load`,
    )
    await replicas(/leader|voter/, 3)
    await open('overview')
    await shows('Health', 'Unknown')
    nodes.startNode('n1')
    await page.getByText('Live from n1').waitFor()
    expect(await banner.count()).toBe(0)
  })
})
