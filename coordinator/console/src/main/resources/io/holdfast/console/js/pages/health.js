// The report of `holdfast doctor`. A check that did not run is never shown as passed.
/** @import { Message } from '../i18n.js' */
/** @import { Get, HealthCheck, OpenPage } from '../types.js' */
import * as api from '../api.js';
import { detail, emphasized, hint, lead } from '../components.js';
import { time } from '../format.js';
import { CLI_SERVER } from '../http.js';
import { language, rich, t } from '../i18n.js';
import { html, nothing } from '../lit.js';
import { block, serverText, shellQuote, text } from '../text.js';

/** Translatable titles. In English, the page uses the server's, which match the command line. @type {Record<string, Message>} */
const TITLES = {
  'contract-mismatch': 'Contract mismatches',
  'call-cycle': 'Call cycles',
  'outdated-client': 'Outdated clients',
  'deprecated-branch': 'Deprecated branches',
  'unprotected-branch': 'Unprotected branches',
  'idempotency': 'Idempotency',
  'stuck-transactions': 'Stuck transactions',
  'orphaned-reservations': 'Orphaned reservations',
  'nodes': 'Nodes, disks and clocks',
  'migration': 'Migration',
  'settings': 'Settings',
  'redis-eviction': 'Redis eviction',
  'degradation': 'Performance degradation',
  'untraced-transactions': 'Untraced transactions',
  'tokens-and-quotas': 'Unused tokens',
  'orphaned-xa': 'Orphaned XA branches',
  'missing-instance': 'Missing instances',
  'fence-mismatch': 'Fence mismatches',
  'admin-token': 'Services with an admin token',
  'row-locks': 'Row locks',
};

/** Translatable headlines for the findings of a check, whose details are in English. @type {Record<string, Message>} */
const HEADLINES = {
  'contract-mismatch': 'Services disagree on the contract of this branch.',
  'call-cycle': 'Services call each other and can exhaust their slots.',
  'outdated-client': 'The client library is older than the server.',
  'deprecated-branch': 'A deprecated branch is still deployed.',
  'unprotected-branch': 'A branch lacks a compensation or a fence.',
  'stuck-transactions': 'Transactions need attention or are paused.',
  'nodes': 'Availability, a disk or a clock is at risk.',
  'settings': 'Settings have no effect or differ between nodes.',
  'redis-eviction': 'Redis may evict fence records, so a call could take effect twice.',
  'degradation': 'Calls have slowed down, or requests keep being rejected.',
  'untraced-transactions': 'Transactions began without a trace.',
  'tokens-and-quotas': 'A token is unused.',
  'missing-instance': 'No connected instance can take the pending calls.',
  'fence-mismatch': 'Instances of this branch use different fences.',
  'admin-token': 'A service has more privileges than it needs.',
  'row-locks': 'A rollback is blocked, or rows have been locked for long.',
  'seata-agent': "The agent is recommended for these applications, because it repairs defects of Seata's client.",
};

/** @param {string} name of the check or recommendation @param {HealthCheck['findings'][number]} finding */
const findingView = (name, { subject, message, advice, command, usesServer }) => html`
  <div class="finding">
    <p><strong>${language() !== 'en' && name in HEADLINES ? rich('{0}: {1}', text(subject), t(HEADLINES[name])) : text(subject)}</strong></p>
    <p>${serverText(message)}</p>
    ${hint(serverText(advice))}
    ${command && block(usesServer ? `${command} --server ${shellQuote(CLI_SERVER)}` : command)}
  </div>`;

/** @param {HealthCheck} check */
const checkView = ({ id, name, title, status, findings, omittedFindings, notes }) => html`
  <li class=${status === 'found' ? 'attention' : ''}>
    <h3>${language() !== 'en' && name in TITLES ? t(TITLES[name]) : serverText(title)} <span class="quiet">${id}</span></h3>
    <div>
      ${findings.map(finding => findingView(name, finding))}
      ${omittedFindings ? hint(t('and {0} more', omittedFindings)) : nothing}
      ${notes.map(line => detail(serverText(line)))}
    </div>
  </li>`;

/** @param {string} title @param {string} className @param {HealthCheck[]} checks */
const group = (title, className, checks) => !checks.length ? nothing : html`
  <section><h2>${title}</h2><ul class="checks ${className}">${checks.map(checkView)}</ul></section>`;

/** @param {HealthCheck['findings']} findings */
const recommendationsView = findings => !findings.length ? nothing : html`
  <section><h2>${t('Recommendations')}</h2>${findings.map(finding => findingView(finding.subject, finding))}</section>`;

/** @param {number} found @param {number} incomplete */
function headline(found, incomplete) {
  if (found) return rich(found === 1 ? '{0} check found a risk.' : '{0} checks found risks.', emphasized(found));
  return incomplete ? emphasized(t('Some checks could not be completed.')) : t('The checks that ran found no risks.');
}

/** @type {OpenPage} */
export function open(scope) {
  const report = scope.load(api.healthReport);

  /** @param {Get<'/api/v1/health-report'>} response */
  function view({ checkedAt, checks, recommendations = [] }) {
    const [found, incomplete, skipped, clean] = ['found', 'incomplete', 'skipped', 'clean']
      .map(status => checks.filter(check => check.status === status));
    return html`
      ${lead(headline(found.length, incomplete.length), html`
        ${t('{0} of {1} checks passed at {2}.', clean.length, checks.length, time(checkedAt))}
        <button @click=${() => report.refresh()}>${report.loading ? t('Loading…') : t('Refresh')}</button>`)}
      ${group(t('Findings'), 'findings', found)}
      ${group(t('Incomplete'), 'incomplete', incomplete)}
      ${recommendationsView(recommendations)}
      ${group(t('Not checked'), 'skipped', skipped)}
      ${group(t('Passed'), 'passed', clean)}`;
  }

  return { view: () => report.value && view(report.value) };
}
