// Text from callers, participants and operators stays text.
import assert from 'node:assert/strict';
import { api, transactionPath } from '../fixture/api.mjs';
import { overflowPixels } from '../fixture/appearance.mjs';
import { button, check, DESKTOP, PHONE, screenshot, shows } from '../fixture/browser.mjs';
import { listPage, search, submitDialog, transactionPage, visit } from '../fixture/console.mjs';
import { branch, stuckOrder } from '../fixture/orders.mjs';
import { address, ERROR_MARKUP } from '../fixture/participants.mjs';
import { dtm, subscribe } from '../fixture/shop.mjs';

const MARKUP = '"><img data-injected src=x onerror=alert(1)>';
const RIGHT_TO_LEFT_OVERRIDE = '\u202e';
const MAX_PAYLOAD_BYTES = 1 << 20;

/**
 * Visits the pages and asserts that the text creates no element, reorders nothing and does not widen the page.
 * @param {import('playwright-core').Page} page
 * @param {[hash: string, ...texts: string[]][]} expectations
 */
async function assertPlainText(page, expectations) {
  for (const [hash, ...texts] of expectations) {
    await visit(page, hash);
    await shows(page.locator('main'), ...texts);
    assert.equal(await page.locator('[data-injected], body script').count(), 0, hash);
    const rendered = await page.title() + await page.locator('body').innerText();
    assert.deepEqual(rendered.match(/(?![\n\t])[\p{Cc}\p{Bidi_Control}].{0,40}/gu), null, `control characters in ${hash}`);
    assert.equal(await overflowPixels(page), 0, `${hash} is too wide`);
  }
}

const SAMPLES = [
  { name: 'HTML', text: MARKUP, shown: MARKUP },
  { name: 'a right-to-left mark', text: `pay${RIGHT_TO_LEFT_OVERRIDE}001שלום`, shown: 'pay⟨U+202E⟩001שלום' },
  { name: 'a long word', text: 'W'.repeat(120), shown: 'W'.repeat(120) },
];
for (const { name, text, shown } of SAMPLES) {
  check(`${name} in a key, label, payload, topic and reason stays text`, async open => {
    await subscribe(text, address('stock', 'notify'), text);
    const { gid } = await stuckOrder({ businessKey: text, labels: { about: text }, branches: [branch('reviews', 'markup', { text })] });
    await api(`${transactionPath(gid)}/operator/retry`, { actor: text.slice(0, 60), reason: text });
    for (const width of [DESKTOP, PHONE]) {
      const page = await open('', { width, actor: MARKUP });
      await assertPlainText(page, [
        ['#/', shown], ['#/transactions', shown], [listPage({ label: `about=${text}` }), shown, '1 transaction'],
        ['#/topics', shown], ['#/audit', shown], ['#/participants', '<h1 data-injected>'], ['#/health'], ['#/signin', MARKUP],
        [transactionPage(gid), shown, ERROR_MARKUP, '"text":'],
      ]);
      await screenshot(page, `text ${name} ${width}`);
      await button(page, 'Settle by hand').click();
      await shows(page.getByRole('dialog'), shown);
      await assertPlainText(page, [[transactionPage(gid)]]);
    }
  });
}

check('a gid with markup, URL syntax or Chinese can be found and paused', async open => {
  const page = await open();
  for (const gid of ['<b data-injected>7</b>', 'a/b?c=1&d#e%2F+f', '订单 42', '~', 'events']) {
    const steps = [{ action: address('coupons', 'redeem', 'fail'), compensate: '' }];
    await dtm('submit', { gid, trans_type: 'saga', steps, payloads: ['{"id":9007199254740993}'] });
    await search(page, gid);
    await shows(page.locator('h1'), gid);
    await button(page, 'Pause').click();
    await submitDialog(page, { reason: MARKUP });
    await button(page, 'Resume').waitFor();
    await assertPlainText(page, [[transactionPage(gid), MARKUP, '9007199254740993']]);
  }
});

check('a payload of 1 MiB with control characters is shortened, and complete on request', async open => {
  const gid = 'large-payload';
  const payload = `\0\x1b[2J\b${MARKUP}`.padEnd(MAX_PAYLOAD_BYTES - 'END'.length, 'x') + 'END';
  await dtm('submit', { gid, trans_type: 'msg', steps: [{ action: address('coupons', 'import', 'fail') }], payloads: [payload] });
  const page = await open();
  await assertPlainText(page, [[transactionPage(gid), '⟨U+0000⟩⟨U+001B⟩[2J⟨U+0008⟩', MARKUP, 'x…']]);
  await button(page, 'Show all').click();
  await assertPlainText(page, [[transactionPage(gid), 'xEND']]);
});
