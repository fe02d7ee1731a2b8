// The dialog for a command on many transactions. It acts on exactly the gids of its dry run, never on ones that match later.
/** @import { Resource } from '../resource.js' */
/** @import { Filter, Schemas } from '../types.js' */
import * as api from '../api.js';
import { displayName, errorMessage, note, onSubmit, terms } from '../components.js';
import { openDialog } from '../dialog.js';
import { messageOf } from '../http.js';
import { plural, t } from '../i18n.js';
import { html, nothing } from '../lit.js';
import { redraw } from '../redraw.js';
import { actor, hasRole } from '../session.js';
import { serverText, text } from '../text.js';
import { whyWaiting } from '../transaction/explanation.js';
import { commandName, kindName } from '../vocabulary.js';
import { commandFailure, commandLine, reasonField } from './form.js';

/** A page of a dry run has up to 1,000 gids, which is also the limit of one command. */
const MAX_PAGES = 10;
const LISTED = 6;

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
  let cursor;
  do {
    const reply = await api.batchCommand(action, { filter, dryRun: true, cursor });
    if (reply.gids.length) pages.push(reply.gids);
    cursor = reply.nextCursor;
  } while (cursor && pages.length < MAX_PAGES);
  const gids = pages.flat();
  const { transactions } = await api.unfinishedTransactions(filter, { limit: LISTED });
  const names = gids.slice(0, LISTED).map(gid => displayName(transactions.find(summary => summary.gid === gid) ?? { gid }));
  return { pages, names, total: gids.length, truncated: Boolean(cursor) };
}

/** An accepted retry may still fail. A dry run by gid tells which transactions are unfinished. @param {string[][]} pages */
async function findUnfinished(pages) {
  const unfinished = [];
  for (const gids of pages) unfinished.push(...(await api.batchCommand('retry', { gids, dryRun: true })).gids);
  return { count: unfinished.length, example: unfinished.length ? await api.transaction(unfinished[0]) : null };
}

/** @param {Awaited<ReturnType<typeof findUnfinished>> | undefined} unfinished */
function retryProgress(unfinished) {
  if (!unfinished) return t('Waiting for the response.');
  const { count, example } = unfinished;
  if (!example) return t('All of them have finished.');
  return html`
    <strong>${plural(count, '{0} is still unfinished.', '{0} are still unfinished.')}</strong>
    <span class="detail">${text(displayName(example))}: ${whyWaiting(example)}</span>`;
}

/** @param {Filter} filter */
const filterArguments = ({ states = [], kind, target, errorContains, needsAttention, paused }) => [
  ...states.flatMap(state => ['--state', state]),
  ...kind ? ['--kind', kind] : [],
  ...target ? ['--target', target] : [],
  ...errorContains ? ['--error-contains', errorContains] : [],
  ...needsAttention ? ['--needs-attention'] : [],
  ...paused ? ['--paused'] : [],
];

/** @param {unknown[]} items @param {number} total */
const excerpt = (items, total) => html`
  <ul class="which">
    ${items.map(item => html`<li>${item}</li>`)}
    ${total > items.length ? html`<li class="quiet">${t('and {0} more', total - items.length)}</li>` : nothing}
  </ul>`;

/** @param {Schemas['OperatorRefusal'][]} refused */
const refusals = refused => !refused.length ? nothing : html`
  <p class="error">${t('Refused for {0}:', transactionCount(refused.length))}</p>
  ${excerpt(refused.slice(0, LISTED).map(({ gid, message }) => html`${text(gid)}: ${serverText(message)}`), refused.length)}`;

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
      for (const gids of pages) {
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

  const question = () => html`
    ${selection.value && excerpt(selection.value.names.map(name => html`<span class="key">${text(name)}</span>`), selection.value.total)}
    ${reasonField(false)}
    ${commandLine(action, filterArguments(filter))}`;

  const result = () => html`
    ${error && applied ? html`<p>${t(COMMANDS[action].result, transactionCount(applied))}</p>` : nothing}
    ${unfinished && html`<p class="result" role="status">${retryProgress(unfinished.value)}</p>`}
    ${refusals(refused)}`;

  return () => html`
    <form @submit=${submit}>
      <h2 id="dialog-title" aria-live="polite">${title()}</h2>
      ${terms([
        [t('Participant'), text(filter.target)],
        [t('Error'), text(filter.errorContains)],
        [t('Kind'), filter.kind && kindName(filter.kind)],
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
