// The row locks and blocked rollbacks of a Seata client.
import assert from 'node:assert/strict';
import { api, tokens } from '../fixture/api.mjs';
import { inspect } from '../fixture/appearance.mjs';
import { button, check, PHONE, shows } from '../fixture/browser.mjs';
import { submitDialog, transactionPage, visit } from '../fixture/console.mjs';
import { seataClient } from '../fixture/seata.mjs';

const MARKUP = '<img data-injected src=x onerror=alert(1)>';
const DATABASE = 'jdbc:mysql://db:3306/shop';

check('a blocked rollback is shown with its locks, and can be paused, retried and settled', async (open, test) => {
  const client = await seataClient(MARKUP, DATABASE);
  test.after(client.close);
  const [retried, settled] = [await client.lock(`stock:${MARKUP}`), await client.lock('orders:4711')];
  await client.lock(`orders:${'W'.repeat(120)}`);
  for (const xid of [retried, settled]) await client.rollBack(xid);

  const viewer = await open('#/locks', { token: tokens.viewer, width: PHONE });
  await shows(viewer.locator('.locks'), 'orders (hidden)', 'Rollback blocked');
  const defects = await inspect(viewer, 'locks viewer');

  const page = await open();
  await shows(page.locator('.causes'), 'Blocked until an operator repairs the data');
  await visit(page, '#/health', '.checks');
  await shows(page.locator('main'), 'blocks its rollback');
  await visit(page, '#/locks', '.locks');
  await shows(page.locator('.locks'), `stock ${MARKUP}`, 'db:3306/shop', retried, 'Undecided');
  defects.push(...await inspect(page, 'locks'));
  await page.getByLabel('Table').fill('stock');
  await button(page, 'Filter').click();
  await page.getByText(settled).waitFor({ state: 'detached' });
  await page.getByRole('link', { name: retried }).click();
  await shows(page.locator('main'), 'AT rollback is blocked', 'a write outside the transaction', DATABASE, `stock ${MARKUP}`);
  assert.equal(await page.locator('[data-injected]').count(), 0);
  assert.equal(await button(page, 'Cancel transaction').count(), 0);
  defects.push(...await inspect(page, 'blocked rollback'));

  await button(page, 'Pause').click();
  await shows(page.getByRole('dialog'), 'releases no row locks');
  await submitDialog(page, { reason: 'repairing' });
  await button(page, 'Resume').click();
  client.restoreRows();
  await button(page, 'Retry now').click();
  await shows(page.getByRole('dialog'), 'after image');
  await submitDialog(page, {});
  await shows(page.locator('.outcome'), 'The transaction has finished: Cancelled');

  await visit(page, transactionPage(settled));
  await button(page, 'Settle by hand').click();
  await shows(page.getByRole('dialog'), 'releases the row locks');
  await submitDialog(page, { reason: 'repaired', again: settled });
  await shows(page.locator('.remaining'), 'were not rolled back');
  assert.equal((await api('/v1/locks')).lockedRows, 1);
  assert.deepEqual(defects, []);
});

check('a blocked rollback is explained in Chinese', async (open, test) => {
  const client = await seataClient('shop', DATABASE);
  test.after(client.close);
  const xid = await client.lock('account:1');
  await client.rollBack(xid);
  const page = await open(transactionPage(xid), { locale: 'zh-CN' });
  await shows(page.locator('main'), '因事务之外的写入而受阻', '行锁将继续保留', 'AT 回滚：受阻');
  assert.deepEqual(await inspect(page, 'blocked rollback zh'), []);
  await visit(page, '#/locks', '.locks');
  await shows(page.locator('.locks'), '回滚受阻');
});

check('an AT transaction has its own type, and the agent is recommended', async (open, test) => {
  const client = await seataClient('warehouse', DATABASE);
  test.after(client.close);
  const xid = await client.lock('shelf:1');
  for (const [locale, type, recommendations] of [['en-US', 'Type', 'Recommendations'], ['zh-CN', '类型', '建议']]) {
    const page = await open('#/transactions', { locale });
    const row = page.getByRole('row').filter({ hasText: xid });
    const filter = page.getByRole('group', { name: type });
    await row.waitFor();
    await filter.getByRole('link', { name: 'TCC', exact: true }).click();
    await row.waitFor({ state: 'detached' });
    await filter.getByRole('link', { name: 'AT', exact: true }).click();
    await row.getByRole('cell', { name: 'AT', exact: true }).waitFor();
    await visit(page, transactionPage(xid));
    await page.locator('.facts').getByText('AT', { exact: true }).waitFor();
    await visit(page, '#/health', '.checks');
    await shows(page.locator('main'), recommendations, 'seata-agent', 'warehouse');
    assert.deepEqual(await inspect(page, `recommendations ${locale}`), []);
  }
});
