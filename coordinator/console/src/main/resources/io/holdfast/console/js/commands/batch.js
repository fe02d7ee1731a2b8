// The dialog for a command on many transactions. It acts on exactly the gids of its dry run, never on ones that match later.
/** @import { Resource } from '../resource.js' */
/** @import { Filter, Schemas } from '../types.js' */
import * as api from '../api.js';
import { displayName, errorMessage, note, onSubmit, terms } from '../components.js';
import { openDialog } from '../dialog.js';
import { messageOf } from '../http.js';
import { plural, t } from '../i18n.js';
import { html, nothing } from '../lit.js';
import { noticeList } from '../notices.js';
import { redraw } from '../redraw.js';
import { actor, hasRole } from '../session.js';
import { serverText, text } from '../text.js';
import { whyWaiting } from '../transaction/explanation.js';
import { commandName, stateName, typeName } from '../vocabulary.js';
import { commandFailure, commandLine, reasonField } from './form.js';

/** A page of a dry run has up to 1,000 gids, which is also the limit of one command. */
const MAX_PAGES = 10;
const LISTED_REFUSALS = 6;
const PAGE_SIZE = 1000;
/** A filter could select other transactions later, so the command line names each gid. More would not be readable. */
const MAX_COMMAND_LINE_GIDS = 20;

const COMMANDS = /** @type {const} */ ({
  retry: { button: 'Retry all', question: 'Retry {0}?', result: 'Retry requested for {0}' },
  pause: { button: 'Pause all', question: 'Pause {0}?', result: 'Paused {0}' },
  resume: { button: 'Resume all', question: 'Resume {0}?', result: 'Resumed {0}' },
});

/** @typedef {keyof typeof COMMANDS} Action */

/** @param {number} count */
const transactionCount = count => plural(count, '{0} transaction', '{0} transactions');

/** Only resume applies to paused transactions. @param {Action} action @param {Filter} criteria */
async function dryRun(action, criteria) {
  const filter = { ...criteria, paused: action === 'resume' };
  const pages = [];
  /** @type {Map<string, Schemas['Notice']>} */
  const notices = new Map();
  let cursor;
  do {
    const reply = await api.batchCommand(action, { filter, dryRun: true, cursor });
    if (reply.gids.length) pages.push(reply.gids);
    for (const notice of reply.notices ?? []) notices.set(notice.text, notice);
    cursor = reply.nextCursor;
  } while (cursor && pages.length < MAX_PAGES);
  const gids = pages.flat();
  const { transactions } = await api.unfinishedTransactions(filter, { limit: PAGE_SIZE });
  const summaries = new Map(transactions.map(summary => [summary.gid, summary]));
  const rows = gids.map(gid => ({ gid, name: displayName(summaries.get(gid) ?? { gid }), pausedReason: summaries.get(gid)?.pausedReason }));
  return { pages, rows, notices: [...notices.values()], total: gids.length, truncated: Boolean(cursor) };
}

/** @param {Filter} filter @param {{gid: string, pausedReason?: string}[]} shown */
async function hasNewPauseReason(filter, shown) {
  const { transactions } = await api.unfinishedTransactions({ ...filter, paused: true }, { limit: PAGE_SIZE });
  const reasons = new Map(shown.map(row => [row.gid, row.pausedReason]));
  return transactions.some(({ gid, pausedReason }) => reasons.has(gid) && reasons.get(gid) !== pausedReason);
}

/** An accepted retry may still fail. A dry run by gid tells what became of each transaction. @param {string[][]} pages */
async function findUnfinished(pages) {
  const unfinished = [];
  const endings = [];
  for (const gids of pages) {
    const reply = await api.batchCommand('retry', { gids, dryRun: true });
    unfinished.push(...reply.gids);
    endings.push(...(reply.notices ?? []).filter(({ type }) => ['ended_cancelled', 'ended_settled'].includes(type)));
  }
  return { endings, count: unfinished.length, example: unfinished.length ? await api.transaction(unfinished[0]) : null };
}

/** @param {Awaited<ReturnType<typeof findUnfinished>> | undefined} unfinished */
function retryProgress(unfinished) {
  if (!unfinished) return t('Waiting for the response.');
  const { count, example, endings } = unfinished;
  if (!example) return endings.length ? t('All of them have finished, but not all were confirmed.') : t('All of them were confirmed.');
  return html`
    <strong>${plural(count, '{0} is still unfinished.', '{0} are still unfinished.')}</strong>
    <span class="detail">${text(displayName(example))}: ${stateName(example.state)} · ${whyWaiting(example)}</span>`;
}

/** @param {unknown[]} items @param {number} total */
const excerpt = (items, total) => html`
  <ul class="which" tabindex="0">
    ${items.map(item => html`<li>${item}</li>`)}
    ${total > items.length ? html`<li class="quiet">${t('and {0} more', total - items.length)}</li>` : nothing}
  </ul>`;

/** @param {Schemas['OperatorRefusal'][]} refused */
const refusals = refused => !refused.length ? nothing : html`
  <p class="error">${t('Refused for {0}:', transactionCount(refused.length))}</p>
  ${excerpt(refused.slice(0, LISTED_REFUSALS).map(({ gid, message }) => html`${text(gid)}: ${serverText(message)}`), refused.length)}`;

/** @param {Action} action @param {Filter} filter */
export const confirmBatch = (action, filter) => openDialog(({ scope, close }) => {
  const selection = scope.load(() => dryRun(action, filter));
  /** @type {'confirming' | 'sending' | 'sent'} */
  let phase = 'confirming';
  let applied = 0;
  let error = '';
  /** @type {Schemas['OperatorRefusal'][]} */
  const refused = [];
  /** @type {Resource<Awaited<ReturnType<typeof findUnfinished>>> | undefined} */
  let unfinished;

  const submit = onSubmit(async field => {
    if (phase !== 'confirming' || !selection.value) return;
    const { pages } = selection.value;
    phase = 'sending';
    redraw();
    try {
      if (action === 'resume' && await hasNewPauseReason(filter, selection.value.rows)) {
        error = t('A pause reason has changed. Nothing was resumed; open this dialog again.');
      }
      for (const gids of error ? [] : pages) {
        const reply = await api.batchCommand(action, { gids, dryRun: false, actor: actor(), reason: field('reason') || undefined });
        applied += reply.applied;
        refused.push(...reply.refused);
      }
      if (action === 'retry') unfinished = scope.poll(1000 * pages.length, () => findUnfinished(pages), found => found?.count === 0);
    } catch (failure) {
      error = commandFailure(failure);
    }
    phase = 'sent';
    redraw();
  });

  function title() {
    if (error) return t('The command did not complete');
    if (phase === 'sent') return t(COMMANDS[action].result, transactionCount(applied));
    return selection.value ? t(COMMANDS[action].question, transactionCount(selection.value.total)) : t('Loading…');
  }

  function question() {
    const { rows = [], pages = [], notices, total = 0 } = selection.value ?? {};
    return html`
      ${excerpt(rows.map(row => html`<span class="key">${text(row.name)}</span> ${text(row.pausedReason)}`), total)}
      ${noticeList(notices)}
      ${reasonField(false)}
      ${total && total <= MAX_COMMAND_LINE_GIDS ? commandLine(action, pages.flat().map(gid => `--gid=${gid}`)) : nothing}`;
  }

  const result = () => html`
    ${error && applied ? html`<p>${t(COMMANDS[action].result, transactionCount(applied))}</p>` : nothing}
    ${unfinished && html`<p class="result" role="status">${retryProgress(unfinished.value)}</p>`}
    ${noticeList(unfinished?.value?.endings)}
    ${refusals(refused)}`;

  return () => html`
    <form @submit=${submit}>
      <h2 id="dialog-title" aria-live="polite">${title()}</h2>
      ${terms([
        [t('Participant'), text(filter.target)],
        [t('Error'), text(filter.errorContains)],
        [t('Type'), filter.type && typeName(filter.type)],
      ])}
      ${selection.value?.truncated ? note(t('More transactions match. Use the command line to act on all of them.')) : nothing}
      ${phase === 'sent' ? result() : question()}
      ${errorMessage(error || scope.errors.map(messageOf)[0])}
      <div class="buttons">
        <button type="button" @click=${close}>${t('Close')}</button>
        <button class="main" ?hidden=${phase === 'sent'} ?disabled=${phase !== 'confirming' || !selection.value?.total}>
          ${commandName(action)}
        </button>
      </div>
    </form>`;
});

/** A button that opens the dialog, for operators only. @param {Action} action @param {Filter} filter */
export const batchButton = (action, filter) =>
  hasRole('operator') ? html`<button @click=${() => confirmBatch(action, filter)}>${t(COMMANDS[action].button)}</button>` : nothing;
