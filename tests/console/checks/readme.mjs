// Takes the screenshot for the README.
import { check, screenshot, shows } from '../fixture/browser.mjs';
import { transactionPage } from '../fixture/console.mjs';
import { branch, stuckOrder } from '../fixture/orders.mjs';

check('the screenshot shows a stuck order with its explanation and timeline', async open => {
  const branches = [branch('stock'), branch('payments'), branch('coupons', 'fail')];
  const { gid } = await stuckOrder({ branches, policy: { retryBaseMillis: 40 } });
  const page = await open(transactionPage(gid));
  await shows(page.locator('main'), 'Needs attention', 'Retry now', 'Unexpected response', 'TEA-250');
  await screenshot(page, 'console', { fullPage: false });
});
