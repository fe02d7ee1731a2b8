// Banners for failed requests. The page below them keeps the data that it last received.
/** @import { ClusterNode } from './types.js' */
import { externalLink } from './components.js';
import { hasStatus, isUnavailable, messageOf } from './http.js';
import { t } from './i18n.js';
import { html } from './lit.js';
import { text } from './text.js';

/** @param {ClusterNode} node */
const nodeLink = ({ id, api }) => html` ${externalLink(`${api}/console/${location.hash}`, text(id))}`;

/** @param {unknown[]} errors @param {ClusterNode[]} otherNodes */
export function alertsFor(errors, otherNodes = []) {
  const outage = errors.find(isUnavailable);
  const problems = new Set(errors.filter(error => !isUnavailable(error)).map(messageOf));
  return [
    outage && html`
      <p class="unreached">
        ${t('The server is unavailable. The data on this page may be out of date.')}
        ${hasStatus(outage, 0) ? '' : html`(${text(messageOf(outage))})`}
        ${otherNodes.length ? [t('Try another node:'), otherNodes.map(nodeLink)] : ''}
      </p>`,
    ...[...problems].map(message => html`<p class="problem">${t('A request failed:')} ${text(message)}</p>`),
  ].filter(Boolean);
}
