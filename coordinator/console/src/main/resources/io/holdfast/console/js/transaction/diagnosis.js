// The state of a transaction, why it waits and what it has reserved.
/** @import { Schemas, Transaction } from '../types.js' */
import { millisSince } from '../clock.js';
import { language, t } from '../i18n.js';
import { stateIcon } from '../icons.js';
import { html, nothing } from '../lit.js';
import { noticeList } from '../notices.js';
import { pageHref } from '../routes.js';
import { sentence, text } from '../text.js';
import { statusName } from '../vocabulary.js';
import { completedBranches } from './branch-state.js';
import { whyWaiting, withoutIntervention } from './explanation.js';
import { awaitedEvent } from './waits.js';

/** @param {Transaction} transaction */
export function stateLine(transaction) {
  const completed = completedBranches(transaction);
  const total = transaction.branches.length;
  const translated = transaction.finished || transaction.state === 'TRYING'
    ? statusName(transaction)
    : t('{0}; {1} of {2} branches are done', statusName(transaction), completed, total);
  return html`
    <p class="state ${transaction.needsAttention ? 'attention' : ''}">
      ${stateIcon(transaction, completed / total)}
      <span aria-live="polite">${language() === 'en' ? sentence(transaction.stateText) : transaction.waits?.map(awaitedEvent) ?? translated}</span>
      ${transaction.needsAttention ? html`<span class="badge">${t('Needs attention')}</span>` : nothing}
    </p>`;
}

/** @param {Schemas['TransactionSummary']} transaction */
export function waitsFor({ paused, blocked, rejectedMessage, state, target, waits, dueAt }) {
  if (paused || blocked || rejectedMessage) return t('An operator');
  if (!target && waits?.[0]) return awaitedEvent(waits[0]);
  if (dueAt && millisSince(dueAt) < 0) return awaitedEvent({ until: dueAt });
  return state === 'TRYING' ? t("The caller's decision") : text(target);
}

/** @param {Transaction} transaction */
function waiting(transaction) {
  const { target } = transaction;
  return html`
    <div>
      <h2>${t('Why it is waiting')}</h2>
      <p>${whyWaiting(transaction)}</p>
      ${transaction.serverPaused ? html`<p><em>${t('The server is paused and calls no participants.')}</em></p>` : nothing}
      ${target && html`<p><a href=${pageHref('transactions', { target })}>${t('All transactions waiting for this participant')}</a></p>`}
    </div>
    <div>
      <h2>${t('Without intervention')}</h2>
      <p>${withoutIntervention(transaction)}</p>
    </div>`;
}

/** @param {Transaction} transaction */
export const remainingWork = transaction => transaction.remainingWork && html`
  <section class="remaining"><h2>${t('Remaining work')}</h2>${noticeList(transaction.remainingWork)}</section>`;

/** @param {Transaction} transaction */
export function diagnosis(transaction) {
  const { finished, reason, held } = transaction;
  if (finished && !reason) return nothing;
  return html`
    <div class="why">
      ${finished ? nothing : waiting(transaction)}
      <div>
        ${reason && html`<h2>${transaction.state === 'SETTLED_BY_HAND' ? t('Reason for settling') : t('Reason')}</h2><p>${text(reason)}</p>`}
        ${finished ? nothing : html`
          <h2>${t('Open reservations')}</h2>
          <p>${held.length ? text(held.join(', ')) : t('None')}</p>`}
      </div>
    </div>`;
}
