// Confirmation dialogs for commands on one transaction. Each explains the effects before the command is sent.
/** @import { Transaction } from '../types.js' */
import * as api from '../api.js';
import { displayName, errorMessage, onSubmit } from '../components.js';
import { openDialog } from '../dialog.js';
import { rich, t } from '../i18n.js';
import { html, nothing } from '../lit.js';
import { noticeList } from '../notices.js';
import { redraw } from '../redraw.js';
import { actor } from '../session.js';
import { text, visible } from '../text.js';
import { commandFailure, commandLine, reasonField } from './form.js';

const COMMANDS = /** @type {const} */ ({
  retry: { title: 'Retry {0}?', button: 'Retry' },
  resume: { title: 'Resume {0}?', button: 'Resume' },
  pause: { title: 'Pause {0}?', button: 'Pause' },
  cancel: { title: 'Cancel {0}?', button: 'Cancel transaction' },
  settle: { title: 'Settle {0} by hand?', button: 'Settle by hand' },
});

/** @param {keyof typeof COMMANDS} action */
const forceLabel = action =>
  action === 'resume' ? t('Resume anyway. I have checked the data.') : t('Cancel anyway. I will repair the data myself.');

/**
 * @param {keyof typeof COMMANDS} action
 * @param {() => Transaction} latest the effects follow the transaction, which may be decided while the dialog is open
 * @param {() => void} onApplied
 */
export const confirmCommand = (action, latest, onApplied) => openDialog(({ close }) => {
  const { title, button } = COMMANDS[action];
  const { gid } = latest();
  const name = displayName(latest());
  const settling = action === 'settle';
  const effects = () => latest().consequences?.[action] ?? [];
  const isUnsafe = () => effects().some(({ severity }) => severity === 'unsafe');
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
      await api.command(gid, action, {
        actor: actor(),
        reason: field('reason') || undefined,
        confirmGid: settling ? gid : undefined,
        force: field('force') ? true : undefined,
      });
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
      ${noticeList(effects())}
      ${reasonField(settling || action === 'cancel')}
      ${isUnsafe() ? html`
        <label><input type="checkbox" name="force" required>${forceLabel(action)}</label>` : nothing}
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
