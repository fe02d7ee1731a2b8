// The buttons of a transaction, and the outcome of the last command.
/** @import { Transaction } from '../types.js' */
import * as api from '../api.js';
import { commandFailure } from '../commands/form.js';
import { confirmCommand } from '../commands/single.js';
import { showMessage } from '../dialog.js';
import { time } from '../format.js';
import { rich, t } from '../i18n.js';
import { icon } from '../icons.js';
import { html, nothing } from '../lit.js';
import { isWarning, noticeText } from '../notices.js';
import { redraw } from '../redraw.js';
import { actor, hasRole } from '../session.js';
import { block, text, visible } from '../text.js';
import { stateName } from '../vocabulary.js';
import { isPending } from './branch-state.js';
import { whyWaiting } from './explanation.js';

/** The pending calls by branch id. The callback to the owner has the empty id. @param {Transaction} transaction */
const pendingCalls = ({ branches, callback }) => callback?.url ? [{ ...callback, branchId: '' }] : branches.filter(isPending);

/** @param {Transaction} transaction */
const summary = transaction => [
  `${transaction.gid} ${transaction.businessKey ?? ''}`,
  transaction.stateText,
  transaction.whyStuck,
  transaction.ifNothingIsDone,
  ...transaction.remainingWork?.map(noticeText) ?? [t('{0}: {1}', t('Open reservations'), transaction.held.join(', ') || t('None'))],
  ...transaction.branches.map(branch => `  ${branch.branchId}: ${branch.stateText} ${branch.lastError ?? ''}`),
  ...transaction.audit.map(line => `  ${line.at} ${line.actor}: ${line.action} ${line.reason ?? ''}`),
  location.href,
].map(line => visible(line.trimEnd(), Infinity)).join('\n');

/**
 * Reports what the participants did after a retry, because an accepted retry may fail.
 * @param {Transaction} before @param {Transaction} after
 */
function retryOutcome(before, after) {
  if (after.finished) return t('The transaction has finished: {0}.', stateName(after.state));
  if (after.blocked || before.blocked) return whyWaiting(after);
  const earlier = new Map(pendingCalls(before).map(call => [call.branchId, call.attempts - Number(call.inFlight)]));
  const remaining = pendingCalls(after).filter(call => earlier.has(call.branchId));
  if (before.state !== after.state) return t('The transaction is not finished. Its state is now: {0}.', stateName(after.state));
  if (!remaining.length) return t('The transaction has advanced but is not finished.');
  const failed = remaining.find(call => !call.inFlight && call.callStatus === 'failing' && call.attempts !== earlier.get(call.branchId));
  return failed?.lastAttemptAt
    ? rich('Called at {0}: {1}', time(failed.lastAttemptAt), text(failed.lastError))
    : whyWaiting(after);
}

/** @param {() => Transaction} latest @param {() => unknown} refresh */
export function transactionActions(latest, refresh) {
  /** @type {(() => unknown) | undefined} */
  let outcome;
  let sending = false;

  const canCommand = () => hasRole('operator') && !latest().finished;
  const hasCalls = () => Boolean(latest().blocked) || pendingCalls(latest()).length > 0;
  const canRetry = () => canCommand() && !latest().paused && hasCalls() && !['delayed', 'suspended'].includes(latest().waitReason ?? '');

  /** @param {'retry' | 'resume'} action */
  async function send(action) {
    if (sending) return;
    const before = latest();
    const result = () => action === 'retry' ? retryOutcome(before, latest()) : t('The transaction was resumed.');
    if (before.consequences?.[action]?.some(isWarning)) {
      confirm(action, result);
      return;
    }
    sending = true;
    outcome = () => t('Waiting for the response.');
    redraw();
    try {
      await api.command(before.gid, action, { actor: actor() });
      outcome = result;
    } catch (error) {
      outcome = () => html`<em>${text(commandFailure(error))}</em>`;
    }
    sending = false;
    refresh();
  }

  /** @param {Parameters<typeof confirmCommand>[0]} action @param {() => unknown} [result] */
  const confirm = (action, result) => confirmCommand(action, latest, () => {
    outcome = result;
    refresh();
  });

  async function copy() {
    try {
      await navigator.clipboard.writeText(summary(latest()));
      outcome = () => t('The summary was copied.');
      redraw();
    } catch {
      // Browsers offer no clipboard over plain HTTP.
      showMessage(t('Copy summary'), block(summary(latest())));
    }
  }

  const commandButtons = () => html`
    <button @click=${() => confirm('settle')}>${t('Settle by hand')}</button>
    ${latest().cancellable ? html`<button @click=${() => confirm('cancel')}>${t('Cancel transaction')}</button>` : nothing}
    <button class=${latest().paused ? 'main' : ''} @click=${() => latest().paused ? send('resume') : confirm('pause')}>
      ${latest().paused ? t('Resume') : t('Pause')}
    </button>
    ${canRetry() ? html`<button class="main" @click=${() => send('retry')}>${t('Retry now')}</button>` : nothing}`;

  return {
    retry: () => canRetry() && send('retry'),
    buttons: () => html`
      <div class="actions">
        <button class="plain" @click=${copy}>${icon('copy')}${t('Copy summary')}</button>
        ${canCommand() ? commandButtons() : nothing}
      </div>`,
    outcome: () => html`<div role="status">${outcome && html`<p class="outcome">${outcome()}</p>`}</div>`,
  };
}
