// Sessions, roles, tenants and cross-site requests.
import assert from 'node:assert/strict';
import { api, server, tokens, transaction, transactionPath } from '../fixture/api.mjs';
import { inspect } from '../fixture/appearance.mjs';
import { button, check, shows } from '../fixture/browser.mjs';
import { PAGES, search, signIn, transactionPage, visit } from '../fixture/console.mjs';
import { eventually } from '../fixture/eventually.mjs';
import { listen } from '../fixture/listen.mjs';
import { confirmedOrder, stuckOrder } from '../fixture/orders.mjs';
import { startProxy } from '../fixture/proxy.mjs';
import { gids } from '../fixture/shop.mjs';

const CONSOLE_HEADERS = { 'X-Holdfast-Console': '1', 'Content-Type': 'application/json' };

/** @param {string} gid */
const retryUrl = gid => `${server}/api${transactionPath(gid)}/operator/retry`;

/**
 * Sends a retry from the page, with the browser's cookie, and returns the status; 0 if the browser blocks the request or its response.
 * @param {import('playwright-core').Page} page
 * @param {string} gid
 * @param {Record<string, string>} headers
 */
const sendRetry = (page, gid, headers) => page.evaluate(
  request => fetch(request.url, { method: 'POST', headers: request.headers, body: '{"actor":"ann"}', credentials: 'include' })
    .then(response => response.status, () => 0),
  { url: retryUrl(gid), headers });

check('sign-in refuses a wrong token, keeps the link, hides the cookie from scripts and returns after expiry', async open => {
  const page = await open(transactionPage(gids.saga), { token: null });
  await signIn(page, 'not-a-token-of-this-server');
  await shows(page.locator('.error'), 'not accepted');
  await signIn(page, tokens.viewer);
  await shows(page.locator('h1'), gids.saga);
  const storage = await page.context().storageState();
  assert.deepEqual(storage.cookies.map(({ httpOnly, sameSite }) => [httpOnly, sameSite]), [[true, 'Strict']]);
  assert(!JSON.stringify(storage).includes(tokens.viewer), 'the browser stores the token');
  await page.context().clearCookies();
  await shows(page.locator('h1'), 'Sign in');
});

check('a viewer sees no commands or payloads, and the server refuses commands', async open => {
  const page = await open(transactionPage(gids.tcc), { token: tokens.viewer });
  await shows(page.locator('.details'), 'Only operators');
  assert.doesNotMatch(await page.content(), /TEA-250/);
  for (const [hash, content] of [[transactionPage(gids.saga)], ['#/transactions'], ...Object.values(PAGES)]) {
    await visit(page, hash, content);
    assert.equal(await button(page, /^\s*(Retry|Pause|Resume|Cancel|Settle)/).count(), 0, hash);
  }
  assert.equal(await sendRetry(page, gids.tcc, CONSOLE_HEADERS), 403);
});

check('a command from a page of another origin is refused', async (open, test) => {
  const { gid } = await stuckOrder();
  // Another port is the same site, so the browser does send the cookie.
  const site = await listen((_, response) => response.writeHead(200, { 'Content-Type': 'text/html' }).end('<title>Wiki</title>'));
  test.after(site.close);
  const page = await open();
  const other = await page.context().newPage();
  await other.goto(site.origin);
  assert.equal(await sendRetry(other, gid, {}), 0);
  assert.equal(await sendRetry(other, gid, CONSOLE_HEADERS), 0);
  assert.equal(await sendRetry(page, gid, { 'Content-Type': 'application/json' }), 403);
  const response = await page.request.post(retryUrl(gid), { headers: { ...CONSOLE_HEADERS, Origin: site.origin }, data: {} });
  assert.equal(response.status(), 403);
  assert.deepEqual((await transaction(gid)).audit, []);
  assert.equal(await sendRetry(page, gid, CONSOLE_HEADERS), 200);
});

check("a tenant's viewer receives nothing of other tenants in pages, counts or events", async (open, test) => {
  for (const gid of ['acme:1', 'zeta:1']) await api(`${transactionPath(gid)}/operator/retry`, { actor: 'chen' });
  const proxy = await startProxy(test);
  const page = await open('', { base: proxy.url, token: tokens.acmeViewer });
  await shows(page.locator('.lead'), /^2 transactions need attention/, /\b2 unfinished, 0 paused/);
  await eventually(async () => {
    for (const tenant of ['acme', 'zeta']) await confirmedOrder({ gid: `${tenant}:${crypto.randomUUID()}`, businessKey: undefined });
    assert.match(proxy.responses(), /^data:.*acme:/m);
  });
  assert.deepEqual(await inspect(page, 'tenant overview'), []);
  const { transactions, participants, topics, tenants, audit } = PAGES;
  for (const [hash, content] of [transactions, participants, topics, tenants, audit, ['#/cluster'], ['#/health']]) {
    await visit(page, hash, content);
  }
  await visit(page, transactionPage('acme:1'), '.calls');
  await search(page, 'order');
  await shows(page.locator('.total'), /^2 transactions/);
  assert.deepEqual(proxy.responses().match(/.{0,60}(zeta|ledger|hotels|order-48|order-paid|trip-).{0,60}/g), null);

  await search(page, 'zeta:order-1');
  await shows(page.locator('.empty'), 'No transactions match');
  await visit(page, transactionPage('zeta:1'));
  await shows(page.locator('h1'), 'Transaction not found');
});
