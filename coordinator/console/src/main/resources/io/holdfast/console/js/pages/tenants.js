// Tenants and flow rules, with their current usage.
/** @import { FlowRule, Get, OpenPage } from '../types.js' */
import * as api from '../api.js';
import { detail, hint, lead, table } from '../components.js';
import { count } from '../format.js';
import { t } from '../i18n.js';
import { html, nothing } from '../lit.js';
import { pageHref } from '../routes.js';
import { text } from '../text.js';
import { names, roleName } from '../vocabulary.js';

const appliesTo = names({ default: 'All tenants together', other: 'Each other tenant' });

const behaviorName = names({
  DEFAULT: 'Reject',
  WARM_UP: 'Warm up',
  RATE_LIMITER: 'Queue',
  WARM_UP_RATE_LIMITER: 'Warm up and queue',
});

/** @param {FlowRule} rule */
const usage = rule => !rule.usage.length ? '–' : html`
  ${rule.usage.map(({ tenant, used }) => html`
    <div><span class="quiet">${tenant === '' ? t('No tenant') : text(tenant)}</span> ${count(used)}</div>`)}
  ${detail(rule.usageTruncated && t('The list is incomplete.'))}`;

/** @param {Get<'/api/v1/tenants'>} response */
const view = ({ configured, tenants, flowRules }) => html`
  ${lead(t('Tenants and flow rules'), configured
    ? t('Defined in the settings. Totals count new transactions since the leader started.')
    : t('This server has no settings. Start it with --settings to define tenants and flow rules.'))}
  <section>
    <h2>${t('Tenants')}</h2>
    ${tenants.length ? nothing : hint(t('None'))}
    ${table('tenants cards', tenants, [
      {
        title: t('Tenant'),
        cell: ({ name }) => html`<a data-row href=${pageHref('transactions', { show: 'unfinished', tenant: name })}>${text(name)}</a>`,
      },
      {
        title: t('Tokens'),
        cell: ({ tokens }) => tokens.map(({ name, role }) => html`<div>${text(name)} <span class="quiet">${roleName(role)}</span></div>`),
      },
      { title: t('Unfinished'), style: 'number', cell: tenant => count(tenant.unfinished) },
      { title: t('Admitted'), style: 'number', cell: tenant => count(tenant.begins.passed) },
      { title: t('Rejected'), style: 'number', cell: tenant => count(tenant.begins.refused) },
    ])}
  </section>
  <section>
    <h2>${t('Flow rules')}</h2>
    ${flowRules.length ? nothing : hint(t('None'))}
    ${table('rules cards', flowRules, [
      { title: t('Resource'), cell: rule => [text(rule.resource), detail(text(rule.name))] },
      { title: t('Applies to'), cell: rule => appliesTo(rule.limitApp) },
      { title: t('Behavior'), cell: rule => behaviorName(rule.controlBehavior) },
      { title: t('Limit'), style: 'number', cell: rule => t(rule.grade === 'QPS' ? '{0} per second' : '{0} unfinished', rule.count) },
      { title: t('Usage'), style: 'number', cell: usage },
      { title: t('Admitted'), style: 'number', cell: rule => count(rule.begins?.passed) },
      { title: t('Queued'), style: 'number', cell: rule => count(rule.begins?.waited) },
      { title: t('Rejected'), style: 'number', cell: rule => count(rule.begins?.refused) },
    ])}
  </section>`;

/** @type {OpenPage} */
export function open(scope) {
  const response = scope.poll(3000, api.tenants);
  return { view: () => response.value && view(response.value) };
}
