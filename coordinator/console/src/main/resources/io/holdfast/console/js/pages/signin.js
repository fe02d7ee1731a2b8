// Exchanges a token for a session cookie that scripts cannot read, and shows the current session.
/** @import { OpenPage, Session } from '../types.js' */
import * as api from '../api.js';
import { errorMessage, lead, onSubmit, terms, timestamp } from '../components.js';
import { hasStatus, messageOf, nullOn } from '../http.js';
import { t } from '../i18n.js';
import { html, nothing } from '../lit.js';
import { redraw } from '../redraw.js';
import { currentRoute } from '../routes.js';
import { requiresToken, session, setSession } from '../session.js';
import { text } from '../text.js';
import { roleName } from '../vocabulary.js';

/** @type {OpenPage} */
export function open() {
  let error = '';

  /** @param {unknown} failure */
  function fail(failure) {
    error = hasStatus(failure, 401) ? t('The token was not accepted: {0}', messageOf(failure)) : messageOf(failure);
    redraw();
  }

  /** @param {string} name @param {string} token */
  async function signIn(name, token) {
    await api.signIn(name, token);
    const established = await nullOn(api.session(), 401);
    if (!established) throw new Error(t('The browser did not keep the session cookie. Allow cookies and use HTTPS.'));
    if (currentRoute().name === 'signin') history.replaceState(null, '', '#/');
    setSession(established);
  }

  const signOut = () => api.signOut().then(() => setSession(null), fail);

  const form = () => html`
    ${lead(t('Sign in'), t('Use a token with the role viewer, operator or admin.'))}
    <form @submit=${onSubmit(field => signIn(field('actor'), field('token')).catch(fail))}>
      <label>${t('Your name, for the audit trail')}<input name="actor" required maxlength="63" autocomplete="username"></label>
      <label>${t('Token')}<input name="token" type="password" required autocomplete="current-password"></label>
      <div class="buttons"><button class="main">${t('Sign in')}</button></div>
    </form>`;

  /** @param {Session} current */
  const account = ({ authentication, actor, role, tenant, tokenName, expiresAt }) => html`
    ${lead(t('Session'), !requiresToken() && t('This server does not require a token.'))}
    ${terms([
      [t('Name'), text(actor)],
      [t('Role'), roleName(role)],
      [t('Tenant'), text(tenant)],
      [t('Token'), requiresToken() && text(tokenName)],
      [t('Expires'), timestamp(expiresAt)],
    ])}
    ${authentication === 'cookie' ? html`<div class="buttons"><button @click=${signOut}>${t('Sign out')}</button></div>` : nothing}`;

  const current = session();
  return {
    title: () => current ? t('Session') : t('Sign in'),
    view: () => html`<div class="narrow">${current ? account(current) : form()}${errorMessage(error)}</div>`,
  };
}
