// The search box. An unambiguous gid or business key opens its transaction; anything else opens the list.
import * as api from './api.js';
import { onSubmit } from './components.js';
import { t } from './i18n.js';
import { icon } from './icons.js';
import { html } from './lit.js';
import { pageHref, transactionHref } from './routes.js';

/** @param {string} input */
async function resolve(input) {
  // A lookup also fails for input that is not a valid id. The list reports any other error.
  const [byKey, byGid] = await Promise.all([
    api.transactions({ businessKey: input, limit: 2 }).then(page => page.transactions, () => []),
    api.transaction(input).then(found => [found], () => []),
  ]);
  const gids = [...new Set([...byKey, ...byGid].map(({ gid }) => gid))];
  if (gids.length === 1) return transactionHref(gids[0]);
  return pageHref('transactions', !gids.length && /^[\w.-]+=./.test(input) ? { label: input } : { q: input });
}

const submit = onSubmit(async (field, form) => {
  if (!field('text')) return;
  const href = await resolve(field('text'));
  form.reset();
  if (location.hash === href) dispatchEvent(new Event('hashchange'));
  else location.hash = href;
});

export const searchBox = () => html`
  <form class="search" role="search" @submit=${submit}>
    ${icon('search')}
    <input id="search" name="text" type="search" autocomplete="off" spellcheck="false" maxlength="320"
      aria-label=${t('Find a transaction')} placeholder=${t('Order number, gid or user=42')}>
    <kbd aria-hidden="true">/</kbd>
  </form>`;
