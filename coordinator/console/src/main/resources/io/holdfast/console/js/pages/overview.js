// The start page: unfinished transactions by cause, and recent activity.
/** @import { Cause, OpenPage, Overview, Participant, Sample, Summary } from '../types.js' */
import * as api from '../api.js';
import { columnChart, perMinute } from '../charts.js';
import { millisSince } from '../clock.js';
import { batchButton } from '../commands/batch.js';
import { detail, displayName, emphasized, lead, note, summaryLink, table, timestamp } from '../components.js';
import { age, count, duration, elapsed, percent } from '../format.js';
import { SERVER_URL } from '../http.js';
import { plural, rich, t } from '../i18n.js';
import { html, nothing, repeat } from '../lit.js';
import { pageHref, transactionHref } from '../routes.js';
import { requiresToken, seesWholeServer } from '../session.js';
import { stableRows } from '../stable-rows.js';
import { block, shellQuote, text } from '../text.js';
import { lastResponse, statusName } from '../vocabulary.js';

/** Transactions that wait briefly without an error are normal traffic, and would make the list flicker. */
const NORMAL_WAIT_MILLIS = 5000;
const RECENT_ROWS = 12;

/** @param {Cause} cause */
function describe({ id: cause, waitsFor, target, error }) {
  const participant = html`<strong>${text(target)}</strong>`;
  /** @param {string} title */
  const withTarget = title => target ? rich('{0}: {1}', title, participant) : title;
  switch (waitsFor) {
    case 'operator':
      return {
        title: withTarget(t('Paused by an operator')),
        query: { show: 'paused', target, cause },
        button: batchButton('resume', { target, cause }),
      };
    case 'restore':
      return { title: t('Held after a restore'), query: { show: 'paused', cause }, button: batchButton('resume', { cause }) };
    case 'repair':
      // Each one needs its own repair, so there is no command for all.
      return { title: t('Blocked until an operator repairs the data'), query: { cause }, button: nothing };
    case 'event':
      return { title: t('Waiting for a signal or timer'), query: { cause }, button: nothing };
    case 'caller':
      return { title: withTarget(t("Waiting for the caller's decision")), query: { show: 'undecided', target, cause }, button: nothing };
    default:
      return {
        title: rich('Waiting for {0}', target ? participant : t('a participant')),
        query: { target, cause },
        button: target ? batchButton('retry', { target, errorContains: error, cause }) : nothing,
      };
  }
}

/** @param {Cause} cause @param {Participant[]} participants */
function causeRow(cause, participants) {
  const { title, query, button } = describe(cause);
  const { oldest } = cause;
  const calls = participants.find(participant => participant.target === cause.target);
  return html`
    <li class=${cause.needAttention ? 'attention' : ''}>
      <a class="number" data-row href=${pageHref('transactions', query)}
        aria-label=${plural(cause.count, '{0} transaction', '{0} transactions')}>${count(cause.count)}</a>
      <p class="what">${title}${detail(lastResponse(cause.error))}</p>
      ${calls ? columnChart(t('Calls per minute'), calls.callsPerMinute, calls.failedPerMinute) : html`<span></span>`}
      <p class="when">${rich('since {0}', timestamp(oldest.createdAt))}${detail(t('{0} ago', age(oldest.createdAt)))}</p>
      <p class="oldest">
        <a href=${transactionHref(oldest.gid)}>${text(displayName(oldest))}</a>${detail(cause.count > 1 && t('oldest'))}
      </p>
      <p class="do">${button}</p>
    </li>`;
}

/** @param {Cause[]} causes @param {Participant[]} participants */
function causeSections(causes, participants) {
  /** @param {Cause} cause */
  const key = ({ waitsFor, target, error }) => JSON.stringify([waitsFor, target, error]);
  /** @param {string} title @param {Cause[]} group */
  const section = (title, group) => !group.length ? nothing : html`
    <section><h2>${title}</h2><ul class="causes">${repeat(group, key, cause => causeRow(cause, participants))}</ul></section>`;
  const paused = causes.filter(cause => ['operator', 'restore'].includes(cause.waitsFor));
  const active = causes.filter(cause => !paused.includes(cause));
  const slow = active.filter(cause => cause.error || millisSince(cause.oldest.createdAt) > NORMAL_WAIT_MILLIS);
  return [
    section(t('Needs attention'), active.filter(cause => cause.needAttention)),
    section(t('Paused'), paused),
    section(t('In progress'), slow.filter(cause => !cause.needAttention)),
    slow.length ? html`<p class="quiet">${t('A transaction that waits for several participants is counted under one of them.')}</p>` : nothing,
  ];
}

/** @param {Overview} overview */
function headline({ needAttention, complete }) {
  if (!needAttention) return complete ? t('No transactions need attention.') : t('The overview is incomplete.');
  const number = emphasized(count(needAttention) + (complete ? '' : '+'));
  return rich(needAttention === 1 ? '{0} transaction needs attention.' : '{0} transactions need attention.', number);
}

/** @param {{rows: Summary[], outdated: boolean}} recent */
const recentSection = ({ rows, outdated }) => html`
  <section>
    <h2>${t('Latest transactions')} ${outdated ? html`<span class="quiet">${t('Updates paused')}</span>` : nothing}</h2>
    ${table('latest', rows, [
      { title: t('Transaction'), cell: summaryLink },
      { title: t('State'), cell: row => html`${statusName(row)} <span class="quiet">${text(row.reason)}</span>` },
      { title: t('Started'), style: 'number quiet', cell: row => t('{0} ago', age(row.createdAt)) },
      { title: t('Duration'), style: 'number', cell: row => row.finishedAt && elapsed(row.createdAt, row.finishedAt) },
    ], { key: row => row.gid })}
    <p><a href="#/transactions?show=all">${t('All transactions')}</a></p>
  </section>`;

/** @param {Sample[]} samples */
function statisticsSection(samples) {
  const last = samples.at(-1);
  if (!last) return nothing;
  /** @typedef {(sample: Sample) => number | undefined} Series */
  /** @param {string} name @param {unknown} current @param {Series} series @param {Series} [highlighted] */
  const chart = (name, current, series, highlighted) => html`
    <div class="figure">
      <dt>${name}</dt>
      <dd>${current}</dd>
      <dd class="chart">${columnChart(name, perMinute(samples, series), highlighted && perMinute(samples, highlighted))}</dd>
    </div>`;
  /** @type {Series} */
  const failedCalls = sample => sample.callsPerMinute * (sample.failedCallRatio ?? 0);
  const calls = html`${count(last.callsPerMinute)} <small>${t('{0} failed', percent(last.failedCallRatio ?? 0))}</small>`;
  return html`
    <section class="figures">
      <h2>${t('Last hour')}</h2>
      <dl>
        ${chart(t('Transactions per minute'), count(last.begunPerMinute), sample => sample.begunPerMinute)}
        ${chart(t('Calls per minute'), calls, sample => sample.callsPerMinute, failedCalls)}
        ${chart(t('Unfinished'), count(last.unfinished), sample => sample.unfinished, sample => sample.needAttention)}
        ${chart(t('Log sync latency, p99'), duration(last.syncP99Millis), sample => sample.syncP99Millis)}
      </dl>
    </section>`;
}

function firstTransaction() {
  const headers = `-H 'Content-Type: application/json'${requiresToken() ? ' -H "Authorization: Bearer $HOLDFAST_TOKEN"' : ''}`;
  /** @param {string} path @param {object} body */
  const curl = (path, body) => `curl ${headers} ${shellQuote(`${SERVER_URL}/api/v1/${path}`)} -d '${JSON.stringify(body)}'`;
  const commands = [
    curl('transactions', { gid: 'first', branches: [{ branchId: 'one' }] }),
    curl('transactions/first/decision', { decision: 'confirm' }),
  ];
  return html`<section class="first"><h2>${t('Run your first transaction')}</h2>${block(commands.join('\n'))}</section>`;
}

/** @type {OpenPage} */
export function open(scope, _route, overview) {
  const recent = scope.poll(5000, () => api.transactions({ order: 'newest', limit: RECENT_ROWS }));
  scope.watch('events?limit=1', recent);
  const participants = seesWholeServer() ? scope.poll(10_000, api.participants) : undefined;
  const statistics = seesWholeServer() ? scope.poll(10_000, api.statistics) : undefined;
  const stabilize = stableRows('.latest');

  function activity() {
    if (!recent.value) return nothing;
    const { transactions } = recent.value;
    if (!transactions.length && seesWholeServer()) return firstTransaction();
    return html`<div class="split">${recentSection(stabilize(transactions))}${statisticsSection(statistics?.value?.samples ?? [])}</div>`;
  }

  return {
    view() {
      const current = overview();
      return current && html`
        ${lead(headline(current), t('{0} unfinished, {1} paused.', current.unfinished, current.paused))}
        ${current.complete ? nothing : note(t('Not all unfinished transactions were counted.'))}
        ${causeSections(current.causes, participants?.value?.participants ?? [])}
        ${current.omittedCauses ? note(t('Causes not shown: {0}', current.omittedCauses)) : nothing}
        ${activity()}`;
    },
  };
}
