// A new loopback server without a token or settings.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { inspect } from '../fixture/appearance.mjs';
import { check, shows } from '../fixture/browser.mjs';
import { PAGES, visit } from '../fixture/console.mjs';

check('every page of an empty server opens without sign-in', async open => {
  const page = await open('', { token: null });
  const defects = [];
  for (const [name, [hash, content]] of Object.entries(PAGES)) {
    await visit(page, hash, content);
    defects.push(...await inspect(page, name));
  }
  assert.deepEqual(defects, []);
});

check('the commands on the empty overview run a first transaction', async open => {
  const page = await open('', { token: null });
  execFileSync('sh', ['-ec', await page.locator('.first pre').innerText()], { stdio: 'pipe' });
  await shows(page.locator('.latest'), 'first', 'Confirmed');
});
