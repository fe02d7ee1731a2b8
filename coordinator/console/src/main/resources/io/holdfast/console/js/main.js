// Starts the console: establishes the session, opens the page of the current route and draws it.
/** @import { Message } from './i18n.js' */
/** @import { Page } from './types.js' */
import { alertsFor } from './alerts.js';
import * as api from './api.js';
import { closeDialog, drawDialog } from './dialog.js';
import { count } from './format.js';
import { hasStatus, nullOn } from './http.js';
import { t } from './i18n.js';
import { installShortcuts, showShortcuts } from './keyboard.js';
import { drawLayout, focusHeading } from './layout.js';
import { html, nothing } from './lit.js';
import { destinationOf, menu } from './navigation.js';
import { redraw, setRenderer } from './redraw.js';
import { currentRoute, pageHref } from './routes.js';
import { Scope } from './scope.js';
import { searchBox } from './search.js';
import { seesWholeServer, session, setSession } from './session.js';
import { text } from './text.js';
import { roleName } from './vocabulary.js';

let sessionScope = new Scope();
/** @type {ReturnType<typeof pollStatus> | undefined} */
let status;
/** @type {{scope: Scope, page: Page, label: Message, focused: boolean} | undefined} */
let current;

/** What every page needs: the count in the navigation bar, and the nodes to offer if this one fails. */
const pollStatus = () => ({
  overview: sessionScope.poll(2000, api.overview),
  cluster: seesWholeServer() ? sessionScope.poll(60_000, api.nodes) : undefined,
});

/** Discards everything that was loaded for the previous user. */
function startSession() {
  sessionScope.close();
  sessionScope = new Scope();
  status = session() ? pollStatus() : undefined;
  openPage();
}

function openPage() {
  if (session() === undefined) return;
  current?.scope.close();
  closeDialog();
  const route = currentRoute();
  const { open, label } = destinationOf(route.name);
  const scope = sessionScope.child();
  current = { scope, label, page: open(scope, route, () => status?.overview.value), focused: false };
  document.getElementById('search')?.blur();
  scrollTo(0, 0);
  draw();
}

function navigationBar() {
  const attention = status?.overview.value?.needAttention;
  const badge = attention ? html`<span class="count" title=${t('Needs attention')}>${count(attention)}</span>` : nothing;
  return html`
    <nav aria-label=${t('Pages')}>${menu().map(({ name, label }) => html`
      <a href=${pageHref(name)} aria-current=${label === current?.label ? 'page' : nothing}>${t(label)}${name ? nothing : badge}</a>`)}
    </nav>`;
}

function draw() {
  const user = session();
  const { errors } = sessionScope;
  if (user && errors.some(error => hasStatus(error, 401))) {
    setSession(null);
    return;
  }
  const cluster = status?.cluster?.value;
  const content = current?.page.view();
  drawLayout({
    title: current?.page.title?.() ?? t(current?.label ?? 'Loading…'),
    content,
    alerts: alertsFor(errors, cluster?.nodes.filter(node => node.api && node.id !== cluster.answeredBy)),
    header: user && html`${navigationBar()}${searchBox()}<a class="me" href="#/signin">${text(user.actor ?? roleName(user.role))}</a>`,
    footer: user && html`<button class="plain" @click=${showShortcuts}>${t('Keyboard shortcuts')} <kbd>?</kbd></button>`,
  });
  drawDialog();
  if (current && content && !current.focused) {
    current.focused = true;
    // Announces the new page to screen readers, unless the user has started typing.
    if (!(document.activeElement instanceof HTMLInputElement)) focusHeading();
  }
}

setRenderer(draw);
addEventListener('sessionchange', startSession);
addEventListener('hashchange', openPage);
installShortcuts(() => current?.page.retry?.());
// Keeps ages and countdowns current.
setInterval(redraw, 1000);
sessionScope.load(async () => setSession(await nullOn(api.session(), 401)));
