// Confirmation dialogs for commands on one transaction. Each explains the effects before the command is sent.
/** @import { Transaction } from '../types.js' */
import * as api from '../api.js';
import { displayName, errorMessage, onSubmit } from '../components.js';
import { openDialog } from '../dialog.js';
import { rich, t } from '../i18n.js';
import { html, nothing } from '../lit.js';
import { redraw } from '../redraw.js';
import { actor } from '../session.js';
import { text, visible } from '../text.js';
import { operationName } from '../vocabulary.js';
import { commandFailure, commandLine, reasonField } from './form.js';

/** @param {Transaction} transaction */
const pauseEffects = ({ deadlineInMillis }) => [
  t('No participant is called until an operator resumes the transaction.'),
  deadlineInMillis !== undefined && t('The deadline still applies.'),
];

/** @param {Transaction} transaction */
const cancelEffects = ({ mode, paused }) => [
  mode === 'saga' ? t('Every action that may have run is compensated.') : t('Every branch is rolled back.'),
  paused && t('No participant is called until an operator resumes the transaction.'),
  t('This cannot be undone.'),
];

const MANUAL_WORK = /** @type {const} */ ({
  confirm: 'You must confirm these branches yourself: {0}.',
  cancel: 'You must roll back these branches yourself: {0}.',
  undecided: 'You must complete or roll back these branches yourself: {0}.',
});

/** @param {Transaction} transaction */
const settleEffects = ({ decision, held, kind }) => [
  t('Participants are no longer called. Settle only if the transaction can never finish otherwise.'),
  decision ? t('The decision remains: {0}.', operationName(decision)) : t('No decision is recorded.'),
  held.length > 0 && rich(MANUAL_WORK[decision ?? 'undecided'], html`<strong>${text(held.join(', '))}</strong>`),
  kind === 'xa' && html`<em>${t('Prepared XA branches keep their database locks until you resolve them in the database.')}</em>`,
  kind === 'message' && t('Pending messages are never delivered.'),
  t('This cannot be undone.'),
];

const COMMANDS = /** @type {const} */ ({
  pause: { title: 'Pause {0}?', button: 'Pause', effects: pauseEffects },
  cancel: { title: 'Cancel {0}?', button: 'Cancel transaction', effects: cancelEffects },
  settle: { title: 'Settle {0} by hand?', button: 'Settle by hand', effects: settleEffects },
});

/**
 * @param {keyof typeof COMMANDS} action
 * @param {() => Transaction} latest the effects follow the transaction, which may be decided while the dialog is open
 * @param {() => void} onApplied
 */
export const confirmCommand = (action, latest, onApplied) => openDialog(({ close }) => {
  const { title, button, effects } = COMMANDS[action];
  const { gid } = latest();
  const name = displayName(latest());
  const settling = action === 'settle';
  let error = '';
  let sending = false;

  const submit = onSubmit(async field => {
    if (sending) return;
    const confirmed = !settling || [name.trim(), visible(name).trim(), gid].includes(field('again'));
    error = confirmed ? '' : t('The name does not match this transaction.');
    sending = confirmed;
    redraw();
    if (!confirmed) return;
    try {
      await api.command(gid, action, { actor: actor(), reason: field('reason') || undefined, confirmGid: settling ? gid : undefined });
      close();
      onApplied();
    } catch (failure) {
      error = commandFailure(failure);
    }
    sending = false;
    redraw();
  });

  return () => html`
    <form @submit=${submit}>
      <h2 id="dialog-title">${rich(title, text(name))}</h2>
      <ul class="effects">${effects(latest()).filter(Boolean).map(effect => html`<li>${effect}</li>`)}</ul>
      ${reasonField(action !== 'pause')}
      ${settling ? html`
        <label>${rich('Type {0} to confirm', html`<strong class="key">${text(name)}</strong>`)}
          <input name="again" required autocomplete="off" spellcheck="false">
        </label>` : nothing}
      ${errorMessage(error)}
      ${commandLine(action, gid.startsWith('-') ? ['--', gid] : [gid])}
      <div class="buttons">
        <button type="button" @click=${close}>${t('Close')}</button>
        <button class="main" ?disabled=${sending}>${t(button)}</button>
      </div>
    </form>`;
});
