// Links to the migration controller, which is a separate process and serves its own status page (migration.html).
/** @import { OpenPage } from '../types.js' */
import { externalLink, lead } from '../components.js';
import { rich, t } from '../i18n.js';
import { html } from '../lit.js';
import { session } from '../session.js';

/** @type {OpenPage} */
export function open() {
  const url = session()?.links?.migration;
  return {
    view: () => html`
      ${lead(t('Migration'), t('The migration controller moves traffic from dtm or Seata to Holdfast in steps, and can roll back.'))}
      <p>${url
        ? externalLink(url, t('Open the status page of the migration controller'))
        : rich('To link to its status page, set {0} in holdfast.yaml.', html`<code>links.migration</code>`)}</p>`,
  };
}
