// The row locks of Seata's AT mode with their holders, and the requests that wait for them.
/** @import { Get, OpenPage, Schemas } from '../types.js' */
import * as api from '../api.js';
import { detail, lead, note, onSubmit, table } from '../components.js';
import { age } from '../format.js';
import { t } from '../i18n.js';
import { html, nothing } from '../lit.js';
import { pageHref, transactionHref } from '../routes.js';
import { hasRole } from '../session.js';
import { text } from '../text.js';
import { lockSample, rowKey } from '../transaction/resource.js';
import { statusName } from '../vocabulary.js';

/** @param {string} gid */
const link = gid => html`<a href=${transactionHref(gid)}>${text(gid)}</a>`;

/** @param {Schemas['RowLock'][]} locks */
const lockTable = locks => table('locks cards', locks, [
  { title: t('Row'), cell: lock => html`${text(lock.table)} <span class="mono">${rowKey(lock)}</span>${detail(text(lock.database))}` },
  { title: t('State'), cell: ({ holder }) => holder.blocked ? t('Rollback blocked') : statusName({ ...holder, finished: false }) },
  { title: t('Holder'), cell: ({ holder }) => [link(holder.gid), detail(t('Branch {0}', holder.branchId))] },
  { title: t('Application'), cell: ({ holder }) => text(holder.application) },
  { title: t('Started'), style: 'number', cell: ({ holder }) => t('{0} ago', age(holder.createdAt)) },
], { attention: lock => lock.holder.blocked });

/** @param {Schemas['LockWaiter']} request */
const blockers = ({ heldBy }) => heldBy.length ? heldBy.map(gid => html`<div>${link(gid)}</div>`) : t('An earlier request');

/** @param {Schemas['LockWaiter'][]} requests */
const waitingSection = requests => !requests.length ? nothing : html`
  <section>
    <h2>${t('Waiting requests')}</h2>
    ${table('waiters cards', requests, [
      { title: t('Transaction'), cell: request => link(request.gid) },
      { title: t('Application'), cell: request => text(request.application) },
      { title: t('Waits for'), cell: blockers },
      { title: t('Rows'), cell: request => lockSample(request.locks) },
    ])}
  </section>`;

/** @type {OpenPage} */
export function open(scope, { parameters }) {
  const { database, table: tableName, key, gid } = Object.fromEntries(parameters);
  const filter = { database, table: tableName, key, gid };
  const listing = scope.poll(2000, () => api.locks(filter));
  const submit = onSubmit(field => {
    location.hash = pageHref('locks', Object.fromEntries(Object.keys(filter).map(name => [name, field(name)])));
  });

  /** @param {keyof typeof filter} name @param {string} label */
  const input = (name, label) => html`
    <label>${label}<input name=${name} .value=${filter[name] ?? ''} autocomplete="off" spellcheck="false"></label>`;

  /** @param {Get<'/api/v1/locks'>} found */
  const view = ({ lockedRows, waitingRequests, locks, waiting, complete }) => html`
    ${lead(t('Row locks'), t("Rows locked by Seata's AT mode: {0}. Waiting requests: {1}.", lockedRows, waitingRequests))}
    <form class="lock-filter" @submit=${submit}>
      ${input('database', t('Database'))}
      ${input('table', t('Table'))}
      ${hasRole('operator') ? input('key', t('Primary key')) : nothing}
      ${input('gid', t('Transaction'))}
      <button>${t('Filter')}</button>
    </form>
    ${lockTable(locks)}
    ${locks.length ? nothing : html`<p class="empty">${lockedRows ? t('No locks match.') : t('No rows are locked.')}</p>`}
    ${waitingSection(waiting)}
    ${complete ? nothing : note(t('The list is incomplete.'))}`;

  return { view: () => listing.value && view(listing.value) };
}
