// Starts the status page that the migration controller serves. The controller has no sessions, so a token is kept in memory.
/** @import { Status } from './status.js' */
import { alertsFor } from '../alerts.js';
import { errorMessage, lead, onSubmit } from '../components.js';
import { ApiError, send } from '../http.js';
import { t } from '../i18n.js';
import { drawLayout } from '../layout.js';
import { html } from '../lit.js';
import { setRenderer } from '../redraw.js';
import { Scope } from '../scope.js';
import { statusView } from './status.js';

let token = '';

/** @returns {Promise<Status | null>} null if a valid token is required */
async function loadStatus() {
  const response = await send('status.json', { headers: token ? { Authorization: `Bearer ${token}` } : {} });
  if (response.status === 401) return null;
  if (!response.ok) throw new ApiError(response.status, await response.text());
  return response.json();
}

const scope = new Scope();
const status = scope.poll(2000, loadStatus, value => value === null);

const submit = onSubmit(field => {
  token = field('token');
  status.refresh();
});

const tokenForm = () => html`
  <form class="narrow" @submit=${submit}>
    ${lead(t('Sign in'), t('Use the token of the migration controller.'))}
    <label>${t('Token')}<input name="token" type="password" required pattern="[ -~]+" autocomplete="current-password"></label>
    ${errorMessage(token && !status.loading ? t('The token was not accepted.') : '')}
    <div class="buttons"><button class="main">${t('Sign in')}</button></div>
  </form>`;

setRenderer(() => drawLayout({
  title: t('Migration'),
  alerts: alertsFor(scope.errors),
  content: status.value === null ? tokenForm() : status.value && statusView(status.value),
}));
