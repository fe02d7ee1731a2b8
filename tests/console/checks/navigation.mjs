// Search, lists, the keyboard and path prefixes.
import assert from 'node:assert/strict';
import { api, tokens } from '../fixture/api.mjs';
import { button, check, shows } from '../fixture/browser.mjs';
import { listPage, PAGES, search, signIn, visit } from '../fixture/console.mjs';
import { eventually } from '../fixture/eventually.mjs';
import { confirmedOrder, stuckOrder } from '../fixture/orders.mjs';
import { address, repair, target } from '../fixture/participants.mjs';
import { startProxy } from '../fixture/proxy.mjs';

check('one search box finds a business key, a gid, a label and text, and reports no match', async open => {
  const order = await confirmedOrder({ labels: { campaign: 'winter-sale' } });
  const page = await open();
  for (const text of [order.businessKey, order.gid]) {
    await visit(page, '#/audit');
    await search(page, text);
    await shows(page.locator('h1'), order.businessKey);
  }
  for (const text of ['campaign=winter-sale', 'WINTER']) {
    await visit(page, '#/audit');
    await search(page, text);
    await shows(page.locator('main'), order.businessKey, /\b1 transaction\b/);
  }
  await search(page, 'no-such-order');
  await shows(page.locator('main'), 'no-such-order', 'No transactions match');
});

check('every cause on the overview links to as many transactions as it counts', async open => {
  const page = await open();
  for (const cause of [target('hotels'), target('shipping'), target('loyalty'), 'Paused by an operator']) {
    await eventually(async () => {
      await visit(page, '#/');
      const link = page.locator('.causes li', { hasText: cause }).locator('[data-row]').first();
      const count = parseInt(await link.innerText());
      await link.click();
      assert.equal(parseInt(await page.locator('.total').innerText()), count, cause);
    });
  }
});

check('participants, topics, tenants, nodes and health show the state of the server', async open => {
  const page = await open('#/participants');
  await shows(page.locator('.targets .attention'), target('hotels'), 'connection pool exhausted');
  await shows(page.locator('.instances'), 'returns', 'Connected');
  await visit(page, '#/topics');
  await shows(page.locator('.topics'), 'order-paid', address('stock', 'reorder'), 'purchasing');
  await visit(page, '#/tenants');
  await shows(page.locator('main'), 'acme-office', 'zeta', '5,000 unfinished');
  await visit(page, '#/health');
  await shows(page.locator('.findings'), target('hotels'), 'holdfast tx');
  await visit(page, '#/cluster');
  const { clustered } = await api('/v1/nodes');
  await shows(page.locator('h1'), clustered ? /is the leader. 3 of 3 nodes are ready/ : 'The server is ready');
});

check('the keyboard finds, moves, opens, retries and closes, and the focus returns', async open => {
  const order = await stuckOrder();
  const page = await open(listPage({ target: target('loyalty') }));
  const focused = page.locator(':focus');
  const second = await page.locator('[data-row]').nth(1).innerText();
  await page.keyboard.type('jjkj');
  await shows(focused, second);
  await page.keyboard.press('r');
  await page.locator('dialog input:focus').waitFor();
  await page.keyboard.press('Escape');
  await page.locator('dialog').waitFor({ state: 'detached' });
  await shows(focused, second);
  await page.keyboard.press('Enter');
  await shows(page.locator('h1'), second);

  await page.keyboard.type(`/${order.businessKey}\n`);
  await shows(page.locator('h1'), order.businessKey);
  await page.keyboard.press('r');
  await shows(page.locator('.outcome'), 'Called at');
  await button(page, 'Pause').press('Enter');
  await page.getByRole('dialog').waitFor();
  await page.goBack();
  await page.locator('dialog').waitFor({ state: 'detached' });
  await page.keyboard.type('gp');
  await page.waitForURL(/#\/participants$/);
});

check('sign-in, pages, commands and sign-out work under a path prefix', async (open, test) => {
  const order = await stuckOrder();
  const proxy = await startProxy(test, '/tools/holdfast');
  const page = await open('../console', { base: proxy.url, token: null });
  await signIn(page, tokens.operator);
  await search(page, order.businessKey);
  await shows(page.locator('h1'), order.businessKey);
  repair(order.gid);
  await button(page, 'Retry now').click();
  await shows(page.locator('.state'), /^\s*Confirmed/);
  for (const [hash, content] of Object.values(PAGES)) await visit(page, hash, content);
  await button(page, 'Sign out').click();
  await shows(page.locator('h1'), 'Sign in');
  assert.deepEqual(await page.context().cookies(), []);
});
