// Pages follow the server without a reload.
import assert from 'node:assert/strict';
import { inspect } from '../fixture/appearance.mjs';
import { button, check, shows } from '../fixture/browser.mjs';
import { listPage, transactionPage } from '../fixture/console.mjs';
import { eventually } from '../fixture/eventually.mjs';
import { confirmedOrder, decide, undecidedOrder } from '../fixture/orders.mjs';
import { target } from '../fixture/participants.mjs';
import { startProxy } from '../fixture/proxy.mjs';

/**
 * Reloads the page without timers, so that only a server-sent event can update it.
 * @param {import('playwright-core').Page} page
 */
async function disablePolling(page) {
  await page.addInitScript('{ const start = setTimeout; window.setTimeout = (task, millis) => millis >= 1000 ? 0 : start(task, millis); }');
  await Promise.all([page.waitForResponse(/\/events/), page.reload()]);
}

check('a new transaction is pushed to the overview', async open => {
  const page = await open();
  await disablePolling(page);
  await page.locator('.latest').waitFor();
  for (let i = 0; i < 2; i++) await shows(page.locator('.latest'), (await confirmedOrder()).businessKey);
});

check('a decision is pushed to the page of its transaction', async open => {
  const order = await undecidedOrder();
  const page = await open(transactionPage(order.gid));
  await disablePolling(page);
  await button(page, 'Cancel transaction').waitFor();
  await decide(order, 'confirm');
  await shows(page.locator('.state'), /^\s*Confirmed/);
});

check('during an outage, a banner appears and the data stays; afterwards updates resume', async (open, test) => {
  const proxy = await startProxy(test);
  const page = await open('', { base: proxy.url });
  await shows(page.locator('.causes'), target('hotels'));
  proxy.setAvailable(false);
  await shows(page.locator('.unreached'), 'unavailable');
  await shows(page.locator('.causes'), target('hotels'));
  assert.deepEqual(await inspect(page, 'outage'), []);
  const order = await confirmedOrder();
  proxy.setAvailable(true);
  await page.locator('.unreached').waitFor({ state: 'detached' });
  await shows(page.locator('.latest'), order.businessKey);
});

check('rows stay in place under the pointer', async open => {
  const page = await open(listPage({ show: 'all' }));
  const first = page.locator('.transactions [data-row]').first();
  await first.hover();
  const before = await first.innerText();
  const order = await confirmedOrder();
  await shows(page.locator('.total'), 'Updates paused');
  assert.equal(await first.innerText(), before);
  await page.mouse.move(0, 0);
  await shows(first, order.businessKey);
});

check('a hidden page sends no requests, and catches up when it is shown', async open => {
  const page = await open();
  await page.clock.install();
  await page.reload();
  await page.locator('.latest').waitFor();
  /** @param {boolean} hidden */
  const setHidden = hidden => page.evaluate(value => {
    Object.defineProperty(document, 'hidden', { value, configurable: true });
    document.dispatchEvent(new Event('visibilitychange', { bubbles: true }));
  }, hidden);
  await setHidden(true);
  let requests = 0;
  page.on('request', () => requests++);
  // A refresh that was already queued may still run, so the check waits for one silent minute.
  await eventually(async () => {
    requests = 0;
    await confirmedOrder();
    await page.clock.runFor('01:00');
    assert.equal(requests, 0);
  });
  const order = await confirmedOrder();
  await setHidden(false);
  await shows(page.locator('.latest'), order.businessKey);
});
