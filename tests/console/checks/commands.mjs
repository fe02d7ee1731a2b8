// Operator commands, verified at the server and the participants.
import assert from 'node:assert/strict';
import { transaction } from '../fixture/api.mjs';
import { button, check, shows } from '../fixture/browser.mjs';
import { listPage, submitDialog, transactionPage, visit } from '../fixture/console.mjs';
import { eventually } from '../fixture/eventually.mjs';
import { branch, decide, stuckOrder, undecidedOrder } from '../fixture/orders.mjs';
import { callCount, repair, target } from '../fixture/participants.mjs';
import { gids } from '../fixture/shop.mjs';

check('a retry calls the participant, reports a renewed failure and is audited', async open => {
  const order = await stuckOrder();
  const page = await open(transactionPage(order.gid));
  await button(page, 'Retry now').click();
  await shows(page.locator('.outcome'), /Called at .*status 500/);
  assert.equal(callCount(order.gid), 2);
  await visit(page, '#/audit');
  await shows(page.getByRole('row', { name: order.businessKey }), 'on-call/ann', 'Retry');
});

check('a batch retry waits for confirmation, affects only the listed orders and reports the unfinished ones', async open => {
  const create = () => stuckOrder({ branches: [branch('flights', 'fail')] });
  const orders = [await create(), await create(), await create()];
  const page = await open(listPage({ target: target('flights') }));
  await button(page, 'Retry all').click();
  await shows(page.getByRole('dialog'), 'Retry 3 transactions?', ...orders.map(order => order.businessKey));
  orders.push(await create());
  const calls = () => orders.map(order => callCount(order.gid));
  assert.deepEqual(calls(), [1, 1, 1, 1]);
  repair(orders[0].gid);
  await submitDialog(page, { reason: 'flights is back' });
  await shows(page.locator('dialog .result'), '2 are still unfinished');
  await eventually(() => assert.deepEqual(calls(), [2, 2, 2, 1]));
  assert.deepEqual((await transaction(orders[3].gid)).audit, []);
});

check('a pause shows its reason, and a resume calls the participant again', async open => {
  const { gid } = await stuckOrder();
  const page = await open(transactionPage(gid));
  await button(page, 'Pause').click();
  await submitDialog(page, { reason: 'waiting for a fix' });
  await shows(page.locator('.why'), 'waiting for a fix');
  assert((await transaction(gid)).paused);
  repair(gid);
  await button(page, 'Resume').click();
  await shows(page.locator('.state'), /^\s*Confirmed/);
});

check('settling requires a reason and the name, and keeps the decision', async open => {
  const { gid, businessKey } = await stuckOrder();
  const page = await open(transactionPage(gid));
  await button(page, 'Settle by hand').click();
  await shows(page.getByRole('dialog'), 'Its decision, confirm, does not change', 'still unconfirmed: coupons', 'deletes the payloads');
  await submitDialog(page, { reason: '', again: businessKey });
  await submitDialog(page, { reason: 'refunded', again: 'another-order' });
  await shows(page.getByRole('dialog'), 'does not match');
  assert.equal((await transaction(gid)).state, 'CONFIRMING');
  await submitDialog(page, { again: businessKey });
  await shows(page.locator('.state'), /Settled/);
  const { state, decision, audit } = await transaction(gid);
  assert.deepEqual([state, decision, audit.at(-1).reason], ['SETTLED_BY_HAND', 'confirm', 'refunded']);
});

check('settling an XA transaction warns about database locks', async open => {
  const page = await open(transactionPage(gids.xa));
  await button(page, 'Settle by hand').click();
  await shows(page.getByRole('dialog'), 'database locks');
});

check('an undecided order can be cancelled', async open => {
  const { gid } = await undecidedOrder();
  const page = await open(transactionPage(gid));
  await button(page, 'Cancel transaction').click();
  await submitDialog(page, { reason: 'customer called' });
  await shows(page.locator('.state'), /^\s*Cancelled/);
  const { state, audit: [{ action, actor }] } = await transaction(gid);
  assert.deepEqual([state, action, actor], ['CANCELLED', 'cancel', 'on-call/ann']);
});

check('an order that is confirmed while the dialog is open is not cancelled', async open => {
  const order = await undecidedOrder({ branches: [branch('coupons', 'fail')] });
  const page = await open(transactionPage(order.gid));
  await button(page, 'Cancel transaction').click();
  await decide(order, 'confirm');
  await submitDialog(page, { reason: 'customer called' });
  await shows(page.locator('dialog .error'), /confirm/i);
  await button(page, 'Close').click();
  await eventually(async () => assert.equal(await button(page, 'Cancel transaction').count(), 0));
  assert.equal((await transaction(order.gid)).decision, 'confirm');
});
