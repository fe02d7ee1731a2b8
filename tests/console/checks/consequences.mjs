// The consequences that the console announces, compared with what the server does.
import assert from 'node:assert/strict';
import { api, transaction, transactionPath } from '../fixture/api.mjs';
import { button, check, shows } from '../fixture/browser.mjs';
import { listPage, submitDialog, transactionPage, visit } from '../fixture/console.mjs';
import { eventually } from '../fixture/eventually.mjs';
import { branch, HOUR_MILLIS, stuckOrder } from '../fixture/orders.mjs';
import { address, target } from '../fixture/participants.mjs';
import { gids, JAVA_WORKFLOW } from '../fixture/shop.mjs';

/** Its only action has failed once and has no compensation. @param {string} gid @param {number} retryLimit */
async function stuckSaga(gid, retryLimit) {
  const policy = { retryBaseMillis: HOUR_MILLIS, retryCapMillis: HOUR_MILLIS, retryLimit };
  await api('/v1/sagas', { gid, deadlineMillis: 0, policy, branches: [{ branchId: 'payout', action: address('payouts', 'pay', 'fail') }] });
  await eventually(async () => assert((await transaction(gid)).branches[0].lastError));
}

check('an unsafe cancel must be forced, and the remaining work is shown in both languages', async open => {
  await stuckSaga('no-compensation', 0);
  const page = await open(transactionPage('no-compensation'));
  await button(page, 'Cancel transaction').click();
  await shows(page.getByRole('dialog'), /no compensation.*payout/);
  await submitDialog(page, { reason: 'fraud' });
  assert.equal((await transaction('no-compensation')).state, 'RUNNING');
  await page.getByLabel('Cancel anyway').check();
  await submitDialog(page, {});
  await shows(page.locator('.remaining'), 'stays in effect: payout');
  await button(page, '中文').click();
  await shows(page.locator('.remaining'), /仍会保留.*payout/);
});

check('dialogs warn about workflows and prepared messages', async open => {
  await api('/dtmsvr/prepare', {
    gid: 'young', trans_type: 'msg', timeout_to_fail: 3600, query_prepared: address('stock', 'query', 'reject'),
    steps: [{ action: address('stock', 'deliver') }], payloads: ['{}'],
  });
  const page = await open();
  for (const [gid, command, warning] of [
    [JAVA_WORKFLOW, 'Cancel transaction', 'no undo'],
    [gids.workflow, 'Pause', 'does not stop a dtm workflow'],
    ['young', 'Retry now', 'discard the message'],
  ]) {
    await visit(page, transactionPage(gid));
    await button(page, command).click();
    await shows(page.getByRole('dialog'), warning);
    await button(page, 'Close').click();
  }
  await button(page, 'Settle by hand').click();
  await submitDialog(page, { reason: 'lost', again: 'young' });
  await shows(page.locator('.remaining'), 'never delivered');
});

check('a batch retry reports a Saga that exceeded its limit, which the participant filter still finds', async open => {
  await stuckSaga('last-retry', 1);
  const page = await open(listPage({ target: target('payouts') }));
  await button(page, 'Retry all').click();
  await shows(page.getByRole('dialog'), 'cancels the Saga: last-retry', 'in effect: last-retry (payout)', '--gid=last-retry');
  await submitDialog(page, {});
  await shows(page.getByRole('dialog'), 'ended as cancelled: last-retry');
  await button(page, 'Close').click();
  await visit(page, listPage({ show: 'all', target: target('payouts') }));
  await shows(page.locator('.transactions'), 'last-retry');
});

check('a command on an overview row leaves the other rows alone', async open => {
  const own = await stuckOrder({ branches: [branch('payouts', 'fail')] });
  const other = await stuckOrder({ branches: [branch('coupons', 'fail'), branch('payouts', 'fail')] });
  for (const { gid } of [own, other]) await api(`${transactionPath(gid)}/operator/pause`, { reason: 'maintenance' });
  const page = await open();
  await page.locator('.causes li', { hasText: target('payouts') }).getByRole('button', { name: 'Resume all' }).click();
  await shows(page.getByRole('dialog'), 'Resume 1 transaction?', 'maintenance');
  await submitDialog(page, {});
  await shows(page.getByRole('dialog'), 'Resumed 1');
  assert.deepEqual([(await transaction(own.gid)).paused, (await transaction(other.gid)).paused], [false, true]);
});
