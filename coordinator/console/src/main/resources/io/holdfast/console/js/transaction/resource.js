// The resource of a branch that a Seata client registered, and its row locks.
/** @import { Schemas } from '../types.js' */
import { detail, terms } from '../components.js';
import { t } from '../i18n.js';
import { html, nothing } from '../lit.js';
import { pageHref } from '../routes.js';
import { seesWholeServer } from '../session.js';
import { text } from '../text.js';
import { typeName } from '../vocabulary.js';

/** The server omits the key for a viewer. @param {{key?: string}} row */
export const rowKey = ({ key }) => key === undefined ? t('(hidden)') : text(key);

/** @param {Schemas['LockSample']} sample */
export const lockSample = ({ database, count, rows }) => html`
  ${rows.map(row => html`<div>${text(row.table)} <span class="mono">${rowKey(row)}</span></div>`)}
  ${count > rows.length ? html`<div>${t('and {0} more', count - rows.length)}</div>` : nothing}
  ${detail(text(database))}`;

/** @param {string} gid @param {Schemas['ResourceView']} resource */
export const resourceView = (gid, { type, id, application, client, locks }) => html`
  ${terms([
    [t('Type'), typeName(type)],
    [t('Resource'), text(id)],
    [t('Application'), [text(application), detail(text(client))]],
    [t('Row locks'), locks && lockSample(locks)],
  ])}
  ${locks && seesWholeServer() ? html`<p><a href=${pageHref('locks', { gid })}>${t('All locks of this transaction')}</a></p>` : nothing}`;
