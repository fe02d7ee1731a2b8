// Accessibility and layout of every page and dialog, in both themes, sizes and languages.
import assert from 'node:assert/strict';
import { tokens } from '../fixture/api.mjs';
import { inspect, VARIANTS } from '../fixture/appearance.mjs';
import { button, check, DESKTOP, HEIGHT, PHONE, shows } from '../fixture/browser.mjs';
import { PAGES, signIn, transactionPage, visit } from '../fixture/console.mjs';
import { gids, JAVA_WORKFLOW } from '../fixture/shop.mjs';

const VIEWS = Object.entries({
  ...PAGES,
  ...Object.fromEntries(Object.entries(gids).map(([kind, gid]) => [kind, [transactionPage(gid), '.details']])),
  'java workflow': [transactionPage(JAVA_WORKFLOW), '.workflow'],
  'compensated': [transactionPage('trip-3108'), '.graph'],
});
const DIALOGS = /** @type {const} */ ([
  ['settle', transactionPage(gids.xa), 'Settle by hand', 'cannot be undone'],
  ['batch', '#/transactions', 'Retry all', /Retry \d+/],
  ['shortcuts', '#/audit', /^Keyboard shortcuts/, 'Enable shortcuts'],
]);
const CHINESE = /\p{Script=Han}/u;

for (const { name, visitor } of VARIANTS) {
  check(`every page is accessible and fits the screen: ${name}`, async open => {
    const page = await open('', { ...visitor, token: null });
    await shows(page.locator('h1'), 'Sign in');
    const defects = await inspect(page, `sign-in ${name}`);
    await signIn(page, tokens.operator);
    await page.getByRole('navigation').waitFor();
    for (const [view, [hash, content]] of VIEWS) {
      await visit(page, hash, content);
      defects.push(...await inspect(page, `${view} ${name}`));
    }
    for (const [dialog, hash, opener, text] of DIALOGS) {
      await visit(page, hash);
      await button(page, opener).click();
      await shows(page.getByRole('dialog'), text);
      defects.push(...await inspect(page, `${dialog} dialog ${name}`));
    }
    assert.deepEqual(defects, []);
  });
}

for (const width of [DESKTOP, PHONE]) {
  check(`a Chinese browser gets every page in Chinese: ${width}`, async open => {
    const page = await open('', { locale: 'zh-CN', width });
    const defects = [];
    for (const [view, [hash, content]] of VIEWS) {
      await visit(page, hash, content);
      const labels = await page.locator('nav a, h1:not(.key), h2, th, .state, .why div:not(:last-child) p, .checks h3, .finding strong, .actions button').allTextContents();
      defects.push(...labels.filter(label => /[a-z]{3}/.test(label) && !CHINESE.test(label)).map(label => `${view}: untranslated: ${label}`));
      defects.push(...await inspect(page, `${view} chinese ${width}`));
    }
    assert.equal(await page.locator('html').getAttribute('lang'), 'zh-CN');
    assert.deepEqual(defects, []);
  });
}

check('the chosen language and theme survive a reload', async open => {
  const page = await open();
  await button(page, 'Switch theme').click();
  await button(page, '中文').click();
  await page.reload();
  await shows(page.getByRole('navigation'), CHINESE);
  assert.equal(await page.evaluate(() => getComputedStyle(document.documentElement).colorScheme), 'dark');
  await button(page, 'English').click();
  await shows(page.getByRole('navigation'), 'Overview');
});

check('on a phone, the commands are reachable without scrolling', async open => {
  const page = await open(transactionPage(gids.saga), { width: PHONE });
  for (const name of ['Retry now', 'Pause', 'Cancel transaction', 'Settle by hand']) {
    const box = await button(page, name).boundingBox();
    assert(box && box.height >= 32 && box.y + box.height <= HEIGHT && box.x >= 0 && box.x + box.width <= PHONE, `${name}: ${JSON.stringify(box)}`);
  }
});
