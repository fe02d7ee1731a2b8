// The page of one transaction, for every kind.
import assert from 'node:assert/strict';
import { tokens } from '../fixture/api.mjs';
import { button, check, shows } from '../fixture/browser.mjs';
import { transactionPage, visit } from '../fixture/console.mjs';
import { eventually } from '../fixture/eventually.mjs';
import { branch, stuckOrder, undecidedOrder } from '../fixture/orders.mjs';
import { target } from '../fixture/participants.mjs';
import { gids, JAVA_WORKFLOW } from '../fixture/shop.mjs';

check('a stuck order explains why it waits, what happens next and what is reserved', async open => {
  const page = await open(transactionPage(gids.tcc));
  await shows(page.locator('.why'), target('coupons'), /Without intervention\s+.*retri/i, /Open reservations\s+coupons\s*$/);
  await shows(page.locator('.state'), 'Needs attention');
});

check('the explanation is translated into Chinese', async open => {
  const page = await open('', { locale: 'zh-CN' });
  for (const [gid, ...expected] of [
    [gids.tcc, target('coupons'), '“确认”调用', '决议不会再改变'],
    [gids.saga, target('hotels'), '“正向操作”调用', '持续重试'],
    [gids.xa, '“XA 提交”调用'],
    [gids.workflow, '客户端尚未完成该工作流', '持续回查'],
    [JAVA_WORKFLOW, '要求稍后再次调用', '分钟后发起'],
    [(await undecidedOrder()).gid, '发起方尚未作出决议', '将决定取消'],
  ]) {
    await visit(page, transactionPage(gid), '.why');
    await shows(page.locator('.why'), ...expected);
    assert.equal(await page.locator('.why [lang=en]').count(), 0);
  }
});

check('a branch shows its attempts, last response, next call and payload', async open => {
  const order = await stuckOrder({ branches: [branch('stock'), branch('coupons', 'fail', { points: 45 })] });
  const page = await open(transactionPage(order.gid));
  await shows(page.locator('.branches'), 'status 500', /in \d+\s(min|h)/);
  await shows(page.locator('.details'), 'Calls to coupons', 'Unexpected response', '"points": 45');
  assert.equal(await page.locator('.calls tbody tr').count(), 1);
  await button(page, 'stock').click();
  await shows(page.locator('.details'), 'Calls to stock', 'Succeeded', 'TEA-250');
});

const TYPES = [
  { name: 'TCC', gid: gids.tcc, service: 'coupons', branches: 3, cancellable: false },
  { name: 'Saga', gid: gids.saga, service: 'hotels', branches: 4, cancellable: true },
  { name: 'XA', gid: gids.xa, service: 'invoices', branches: 1, cancellable: false },
  { name: 'Message', gid: gids.message, service: 'invoices', branches: 2, cancellable: false },
  { name: 'Workflow', gid: gids.workflow, service: 'payments', branches: 1, cancellable: false },
];
for (const { name, gid, service, branches, cancellable } of TYPES) {
  check(`the type ${name} can be filtered, opened and explained`, async open => {
    const page = await open('#/transactions');
    await page.getByRole('link', { name, exact: true }).click();
    await eventually(async () => assert.deepEqual([...new Set(await page.locator('td[data-title=Type]').allInnerTexts())], [name]));
    await page.locator(`a[href="${transactionPage(gid)}"]`).click();
    await shows(page.locator('.facts'), gid, name);
    await shows(page.locator('.why'), target(service));
    assert.equal(await page.locator('.branches tbody tr').count(), branches);
    assert.equal(await button(page, 'Cancel transaction').isVisible(), cancellable);
  });
}

check('the Saga graph puts concurrent branches in one column', async open => {
  const page = await open(transactionPage(gids.saga));
  const [payments, flights, hotels, invoices] = await Promise.all(['payments', 'flights', 'hotels', 'invoices']
    .map(id => page.locator('.graph').getByTitle(id).evaluate(node => node.getBoundingClientRect().x)));
  assert(payments < flights && flights === hotels && hotels < invoices);
  assert.equal(await page.locator('.graph .edge').count(), 4);
});

check('a Java workflow shows its steps and the end of its wait, and results only to operators', async open => {
  const operator = await open(transactionPage(JAVA_WORKFLOW));
  await shows(operator.locator('.workflow'), 'print label', 'label for parcel-17', 'The waiting step', /as planned until/);
  await shows(operator.locator('.why'), 'asked to be called again');
  // The checks before this one usually take longer than the two minutes after which an unplanned wait is flagged.
  assert.doesNotMatch(await operator.locator('.state').innerText(), /Needs attention/);
  const viewer = await open(transactionPage(JAVA_WORKFLOW), { token: tokens.viewer });
  await shows(viewer.locator('.workflow'), 'print label');
  assert.doesNotMatch(await viewer.content(), /parcel-17/);
});

check('of 1,000 branches, the pending one comes first and the rest on request', async open => {
  const branches = Array.from({ length: 1000 }, (_, i) => ({ ...i === 700 ? branch('coupons', 'fail') : {}, branchId: `b${i}` }));
  const page = await open(transactionPage((await stuckOrder({ branches })).gid));
  const rows = page.locator('.branches tbody tr');
  await shows(rows.first(), 'b700');
  assert(await rows.count() < 20);
  await button(page, 'Show all 1,000 branches').click();
  await eventually(async () => assert.equal(await rows.count(), 1000));
});
