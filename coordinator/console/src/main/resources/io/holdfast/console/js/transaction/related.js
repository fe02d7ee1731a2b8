// Links from a transaction to its parent and children, and to the tracing and logging systems.
/** @import { Scope } from '../scope.js' */
/** @import { Transaction } from '../types.js' */
import * as api from '../api.js';
import { now } from '../clock.js';
import { externalLink, summaryLink, table, timestamp } from '../components.js';
import { t } from '../i18n.js';
import { html, nothing } from '../lit.js';
import { pageHref, transactionHref } from '../routes.js';
import { session } from '../session.js';
import { text } from '../text.js';
import { statusName, typesOf } from '../vocabulary.js';

export const PARENT_LABEL = 'holdfast.parent';

/** Widens a transaction's time range to allow for clock skew and for work that surrounds it. */
const MARGIN_MILLIS = 60_000;
const LISTED_CHILDREN = 20;

/** @param {Transaction} transaction */
const timeRange = ({ createdAt, finishedAt }) => ({
  from: Date.parse(createdAt) - MARGIN_MILLIS,
  to: (finishedAt ? Date.parse(finishedAt) : now()) + MARGIN_MILLIS,
});

/**
 * A link from the server's configuration, unless it needs a value that the transaction lacks.
 * @param {string | undefined} template @param {Record<string, string | number | undefined>} values @param {string} label
 */
function configuredLink(template, values, label) {
  const placeholders = /\{(traceId|gid|businessKey|from|to)\}/g;
  if (!template || [...template.matchAll(placeholders)].some(([, name]) => !values[name])) return nothing;
  return externalLink(template.replace(placeholders, (_, name) => encodeURIComponent(values[name] ?? '')), label);
}

/** @param {Transaction} transaction */
export function relatedLinks(transaction) {
  const { gid, businessKey, labels, traceparent } = transaction;
  const parent = labels?.[PARENT_LABEL];
  const traceId = traceparent?.split('-')[1];
  const values = { gid, businessKey, traceId, ...timeRange(transaction) };
  const links = session()?.links;
  return html`
    <p class="facts related">
      ${parent && html`<a href=${transactionHref(parent)}>${t('Parent')} ${text(parent)}</a>`}
      <a href=${pageHref('transactions', { parent: gid })}>${t('Find child transactions')}</a>
      ${traceId && html`<a href=${pageHref('transactions', { trace: traceId })}>${t('Trace')} ${text(traceId)}</a>`}
      ${configuredLink(links?.trace, values, t('Open trace'))}
      ${configuredLink(links?.logs, values, t('Open logs'))}
    </p>`;
}

/**
 * The unfinished children, and those that began while the transaction ran. Finding them scans the archive, so the list is not polled.
 * @param {Scope} scope @param {() => Transaction} latest
 */
export function childrenView(scope, latest) {
  const parent = latest().gid;
  const children = scope.load(async () => {
    const { from, to } = timeRange(latest());
    const query = { parent, limit: LISTED_CHILDREN };
    const pages = await Promise.all([
      api.unfinishedTransactions({}, query),
      api.transactions({ ...query, from: new Date(from).toISOString(), to: new Date(to).toISOString() }),
    ]);
    const byGid = new Map(pages.flatMap(page => page.transactions).map(child => [child.gid, child]));
    return { transactions: [...byGid.values()], nextCursor: pages[0].nextCursor ?? pages[1].nextCursor };
  });
  return () => !children.value?.transactions.length ? nothing : html`
    <section class="children">
      <h2>${t('Child transactions')} <button class="plain" @click=${() => children.refresh()}>${t('Refresh')}</button></h2>
      ${table('cards', children.value.transactions, [
        { title: t('Transaction'), cell: summaryLink },
        { title: t('Type'), cell: typesOf },
        { title: t('State'), cell: statusName },
        { title: t('Started'), style: 'number', cell: child => timestamp(child.createdAt) },
      ])}
      ${children.value.nextCursor && html`<p><a href=${pageHref('transactions', { parent })}>${t('Search further')}</a></p>`}
    </section>`;
}
