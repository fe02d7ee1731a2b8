// The main path of an engineer on call. These checks are part of the default test run, so keep them few and quick.
import assert from 'node:assert/strict';
import { api, server, tokens, transaction } from '../fixture/api.mjs';
import { button, check, shows } from '../fixture/browser.mjs';
import { PAGES, search, signIn, visit } from '../fixture/console.mjs';
import { eventually } from '../fixture/eventually.mjs';
import { stuckOrder } from '../fixture/orders.mjs';
import { repair, target } from '../fixture/participants.mjs';

check('a stuck order is found, explained and retried in at most five clicks, including sign-in', async open => {
  const order = await stuckOrder();
  const page = await open('', { token: null });
  const counter = await page.evaluateHandle(() => {
    const counted = { clicks: 0 };
    addEventListener('click', () => counted.clicks++, true);
    return counted;
  });
  await signIn(page, tokens.operator);
  await page.getByRole('searchbox').click();
  await search(page, order.businessKey);
  await shows(page.locator('.why'), target('coupons'), 'connection pool exhausted');
  repair(order.gid);
  await button(page, 'Retry now').click();
  await shows(page.locator('.state'), /^\s*Confirmed/);
  assert((await counter.jsonValue()).clicks <= 5);
  assert.equal((await transaction(order.gid)).state, 'CONFIRMED');
});

check('every page loads from its own origin, under a policy that allows no inline script', async open => {
  const policy = (await fetch(`${server}/console/`)).headers.get('Content-Security-Policy') ?? '';
  assert.match(policy, /default-src 'none'/);
  assert.match(policy, /require-trusted-types-for 'script'/);
  assert.doesNotMatch(policy, /unsafe/);
  const page = await open();
  for (const [hash, content] of Object.values(PAGES)) await visit(page, hash, content);
});

check('the headline counts the transactions that need attention', async open => {
  const page = await open();
  await eventually(async () => {
    const { transactions } = await api('/v1/transactions?needsAttention=true&limit=1000');
    assert.equal(await page.locator('h1 em').innerText(), String(transactions.length));
  });
});
