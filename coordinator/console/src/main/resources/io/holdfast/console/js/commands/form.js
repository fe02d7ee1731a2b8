// Parts that the dialogs for operator commands share.
import { ApiError, CLI_SERVER, messageOf } from '../http.js';
import { t } from '../i18n.js';
import { html } from '../lit.js';
import { shellQuote } from '../text.js';

/** @param {boolean} required */
export const reasonField = required => html`
  <label>${required ? t('Reason for the audit trail') : t('Reason for the audit trail (optional)')}
    <input name="reason" autofocus autocomplete="off" maxlength="1024" ?required=${required}>
  </label>`;

/** @param {string} action @param {string[]} selection the arguments that select the transactions */
export function commandLine(action, selection) {
  const words = [action, '--server', CLI_SERVER, '--reason', 'TEXT', ...selection];
  return html`
    <p class="cli">
      <span class="quiet">${t('On the command line')}</span>
      <code>holdfast tx${words.map(word => html` <span>${shellQuote(word)}</span>`)}</code>
    </p>`;
}

/** Only a client error proves that a command had no effect. @param {unknown} error */
export function commandFailure(error) {
  const refused = error instanceof ApiError && error.status >= 400 && error.status < 500;
  return refused ? error.message : t('The command may or may not have been applied; check the audit trail. {0}', messageOf(error));
}
