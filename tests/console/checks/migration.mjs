// The status page that the migration controller serves.
import assert from 'node:assert/strict';
import { inspect, VARIANTS } from '../fixture/appearance.mjs';
import { check, shows } from '../fixture/browser.mjs';

for (const { name, visitor } of VARIANTS) {
  check(`the migration page shows the step, the gates and the rollback command: ${name}`, async open => {
    const page = await open('migration.html', { ...visitor, token: null });
    await shows(page.locator('main'), 'order-service is at step 0%', 'holdfast migrate rollback', '<b data-injected>rehearsal</b>');
    await shows(page.locator('.gates'), 'least', 'Waiting');
    assert.deepEqual(await inspect(page, `controller ${name}`), []);
  });
}
