// Operator commands, newest first.
/** @import { Get, OpenPage } from '../types.js' */
import * as api from '../api.js';
import { chip, lead, note, pagination, rowLink, table, timestamp } from '../components.js';
import { t } from '../i18n.js';
import { html, nothing } from '../lit.js';
import { pageHref } from '../routes.js';
import { text } from '../text.js';
import { commandName, stateName } from '../vocabulary.js';

const PAGE_SIZE = 100;

/** @type {OpenPage} */
export function open(scope, { parameters }) {
  const { actor, cursor } = Object.fromEntries(parameters);
  const audit = scope.poll(5000, () => api.audit({ actor, cursor, limit: PAGE_SIZE }));

  /** @param {Get<'/api/v1/audit'>} page */
  const view = ({ lines, nextCursor, truncated }) => html`
    ${lead(t('Audit trail'), t('Operator commands, newest first.'))}
    ${actor && html`<div class="toolbar">${chip(t('Operator'), actor, pageHref('audit'))}</div>`}
    ${table('commands cards', lines, [
      { title: t('Time'), cell: line => timestamp(line.at) },
      { title: t('Operator'), cell: line => html`<a href=${pageHref('audit', { actor: line.actor })}>${text(line.actor)}</a>` },
      { title: t('Command'), cell: line => commandName(line.action) },
      { title: t('Transaction'), cell: rowLink },
      { title: t('Reason'), cell: line => text(line.reason) },
      { title: t('State before'), cell: line => stateName(line.stateBefore) },
      { title: t('Current state'), cell: line => stateName(line.stateNow) },
    ])}
    ${lines.length || nextCursor ? nothing : html`<p class="empty">${t('No operator commands.')}</p>`}
    ${truncated || (nextCursor && lines.length < PAGE_SIZE) ? note(t('The list is incomplete.')) : nothing}
    ${pagination(nextCursor)}`;

  return { view: () => audit.value && view(audit.value) };
}
