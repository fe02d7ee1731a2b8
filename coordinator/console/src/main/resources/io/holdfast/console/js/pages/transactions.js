// Lists and searches transactions.
/** @import { Message } from '../i18n.js' */
/** @import { Filter, OpenPage, Query, Schemas, Summary } from '../types.js' */
import * as api from '../api.js';
import { batchButton, confirmBatch } from '../commands/batch.js';
import { chip, labelLink, note, pagination, summaryLink, table, timestamp } from '../components.js';
import { age, elapsed, time } from '../format.js';
import { plural, t } from '../i18n.js';
import { html, nothing } from '../lit.js';
import { noticeList } from '../notices.js';
import { pageHref } from '../routes.js';
import { hasRole } from '../session.js';
import { stableRows } from '../stable-rows.js';
import { text } from '../text.js';
import { waitsFor } from '../transaction/diagnosis.js';
import { lastResponse, statusName, typeName, TYPES, typesOf } from '../vocabulary.js';

const PAGE_SIZE = 100;

/** A tab without a filter includes finished transactions. @type {{name: string, label: Message, filter?: Filter}[]} */
const TABS = [
  { name: 'unfinished', label: 'Unfinished', filter: {} },
  { name: 'attention', label: 'Needs attention', filter: { needsAttention: true } },
  { name: 'undecided', label: 'Undecided', filter: { states: ['TRYING'] } },
  { name: 'paused', label: 'Paused', filter: { paused: true } },
  { name: 'all', label: 'All, newest first' },
];

/** @type {Record<string, Message>} */
const CHIPS = {
  target: 'Participant', cause: 'Overview row', error: 'Error', q: 'Text', label: 'Label',
  trace: 'Trace', parent: 'Parent', tenant: 'Tenant',
};

/** @param {Summary} row */
const state = row => html`
  ${statusName(row)}
  ${row.finished || row.state === 'TRYING' ? nothing : html`<span class="quiet">${row.branchesDone}/${row.branches}</span>`}
  ${row.needsAttention ? html`<span class="out">${t('Needs attention')}</span>` : nothing}`;

/** @param {Summary} row */
const cause = row => row.finished
  ? text(row.reason)
  : html`${waitsFor(row)} <span class="quiet">
      ${row.paused ? ['· ', text(row.pausedReason)] : row.lastError && ['· ', lastResponse(row.lastError)]}
    </span>`;

/** @param {Summary[]} rows */
const transactionTable = rows => table('transactions', rows, [
  { title: t('Transaction'), cell: summaryLink },
  { title: t('State'), cell: state },
  { title: t('Waiting for, or reason'), style: 'waits', cell: cause },
  { title: t('Labels'), style: 'labels', cell: row => Object.entries(row.labels ?? {}).slice(0, 2).map(labelLink) },
  { title: t('Type'), cell: typesOf },
  { title: t('Started'), style: 'number', cell: row => timestamp(row.createdAt) },
  { title: t('Duration'), style: 'number', cell: row => row.finishedAt ? elapsed(row.createdAt, row.finishedAt) : age(row.createdAt) },
], { key: row => row.gid, attention: row => row.needsAttention });

/** @param {Schemas['TransactionPage']} page */
const incompleteSearch = ({ searched }) => note([
  t('The search is incomplete.'),
  ' ',
  searched?.reachedAt && t('It covered {0} transactions and reached {1}.', searched.transactions, time(searched.reachedAt)),
]);

/** @type {OpenPage} */
export function open(scope, { parameters }) {
  const given = Object.fromEntries(parameters);
  const search = { text: given.q, label: given.label, trace: given.trace, parent: given.parent, tenant: given.tenant };
  const searching = Object.values(search).some(Boolean);
  const tab = TABS.find(({ name }) => name === (given.show ?? (searching ? 'all' : ''))) ?? TABS[0];
  const criteria = { type: given.type, target: given.target, errorContains: given.error, cause: given.cause };
  const filter = { ...tab.filter, ...criteria };
  const query = { ...search, limit: PAGE_SIZE, cursor: given.cursor };
  const load = () => tab.filter
    ? api.unfinishedTransactions(filter, query)
    : api.transactions({ ...criteria, ...query, target: undefined, participant: given.target, order: 'newest' });
  // Filtering finished transactions scans the archive, so it is repeated only on request.
  const scansArchive = !tab.filter && (searching || Object.values(criteria).some(Boolean));
  const result = scansArchive ? scope.load(load) : scope.poll(2000, load);
  const stabilize = stableRows('.transactions');

  // Batch commands cannot express a search, and would select more than the list shows.
  const allowsCommands = () => hasRole('operator') && tab.filter && !searching && result.value?.transactions.length;
  const allowsRetry = () => allowsCommands() && ['unfinished', 'attention'].includes(tab.name);
  const commandFilter = Object.values(filter).some(Boolean) ? filter : { states: api.UNFINISHED };

  /** @param {Query} changes */
  const href = changes => pageHref('transactions', { ...given, cursor: undefined, ...changes });

  const filters = () => html`
    <div class="choice" role="group" aria-label=${t('State')}>
      ${TABS.map(({ name, label }) => html`
        <a href=${href({ show: name, cause: undefined })} aria-current=${name === tab.name || nothing}>${t(label)}</a>`)}
    </div>
    <div class="choice" role="group" aria-label=${t('Type')}>${[undefined, ...Object.keys(TYPES)].map(type => html`
      <a href=${href({ type })} aria-current=${type === given.type || nothing}>${type ? typeName(type) : t('All types')}</a>`)}
    </div>
    ${Object.entries(CHIPS).map(([name, label]) => given[name] && chip(t(label), given[name], href({ [name]: undefined })))}`;

  const buttons = () => html`
    ${scansArchive ? html`<button @click=${() => result.refresh()}>${t('Refresh')}</button>` : nothing}
    ${allowsCommands() && filter.paused ? batchButton('resume', commandFilter) : nothing}
    ${allowsRetry() ? [batchButton('pause', commandFilter), batchButton('retry', commandFilter)] : nothing}`;

  function view() {
    const page = result.value;
    if (!page) return undefined;
    const { rows, outdated } = stabilize(page.transactions);
    const { nextCursor } = page;
    const incomplete = nextCursor && page.transactions.length < PAGE_SIZE;
    const paged = nextCursor || given.cursor;
    return html`
      <h1 tabindex="-1" class="out">${t('Transactions')}</h1>
      <div class="filters">${filters()}</div>
      <div class="toolbar">
        <p class="total">
          ${paged ? t('{0} on this page', rows.length) : plural(rows.length, '{0} transaction', '{0} transactions')}
          ${outdated ? html`<span class="quiet">${t('Updates paused')}</span>` : nothing}
        </p>
        <div class="actions">${buttons()}</div>
      </div>
      ${transactionTable(rows)}
      ${rows.length || paged ? nothing : html`<p class="empty">${t('No transactions match.')}</p>`}
      ${noticeList(page.notices)}
      ${incomplete ? incompleteSearch(page) : nothing}
      ${pagination(nextCursor, incomplete ? t('Search further') : t('Next page'))}`;
  }

  return { view, retry: () => allowsRetry() && confirmBatch('retry', commandFilter) };
}
