// The participants that the coordinator calls, and the service instances that are connected to it.
/** @import { Get, OpenPage, Participant } from '../types.js' */
import * as api from '../api.js';
import { columnChart } from '../charts.js';
import { batchButton } from '../commands/batch.js';
import { detail, emphasized, hint, lead, note, table } from '../components.js';
import { age, count, countdown, duration, time } from '../format.js';
import { rich, t } from '../i18n.js';
import { html, nothing } from '../lit.js';
import { pageHref } from '../routes.js';
import { seesWholeServer } from '../session.js';
import { text } from '../text.js';
import { resultName } from '../vocabulary.js';

/** The last call alone would hide a participant that fails only for some transactions. @param {Participant} participant */
const isFailing = ({ breaker, failingSince, pendingCalls, failedLastMinute }) =>
  breaker === 'open' || Boolean(failingSince) || (pendingCalls > 0 && failedLastMinute > 0);

/** @param {Participant} participant */
function state(participant) {
  const { breaker, nextProbeAt, failingSince, lastResult, lastError } = participant;
  const result = lastResult ? resultName(lastResult) : t('No response yet');
  return [
    breaker === 'open' ? t('Circuit breaker open') : result,
    detail(failingSince && [t('since {0}', time(failingSince)), ' · ', text(lastError, 80)]),
    detail(breaker !== 'open' && !failingSince && isFailing(participant) && t('Other calls failed in the last minute.')),
    detail(nextProbeAt && t('Next probe: {0}', countdown(nextProbeAt))),
  ];
}

/** @param {Participant} participant */
const latency = ({ p50Millis, p95Millis, latency, baselineP95Millis }) => [
  `${duration(p50Millis)} / ${duration(p95Millis)}`,
  detail(latency === 'slower' && emphasized(t('p95 was {0}', duration(baselineP95Millis)))),
];

/** @param {Participant[]} participants */
function headline(participants) {
  const failing = participants.filter(isFailing).length;
  if (failing) return rich('Calls are failing for {0} of {1} participants.', emphasized(count(failing)), participants.length);
  return participants.length ? t('The latest calls show no failing participant.') : t('No participant has been called recently.');
}

/** @param {Get<'/api/v1/participants'>} response */
const participantSection = ({ participants, since, complete }) => html`
  ${lead(headline(participants), t('Recorded by the leader since {0}.', time(since)))}
  ${complete ? nothing : note(t('The list is incomplete.'))}
  ${table('targets cards', participants, [
    {
      title: t('Participant'),
      cell: ({ target, partition }) =>
        html`<a data-row href=${pageHref('transactions', { target })}>${text(target)}</a>${detail(text(partition))}`,
    },
    { title: t('Last call'), cell: state },
    {
      title: t('Pending calls'),
      style: 'number',
      cell: row => [count(row.pendingCalls), detail(row.oldestPendingAt && t('oldest: {0}', age(row.oldestPendingAt)))],
    },
    { title: t('Last hour'), style: 'hour', cell: row => columnChart(t('Calls per minute'), row.callsPerMinute, row.failedPerMinute) },
    {
      title: t('Calls per minute'),
      style: 'number',
      cell: row => [count(row.callsLastMinute), detail(row.failedLastMinute && t('{0} failed', row.failedLastMinute))],
    },
    { title: t('Latency, p50 / p95'), style: 'number', cell: latency },
    { title: t('Command'), style: 'do', cell: row => row.pendingCalls ? batchButton('retry', { target: row.target }) : nothing },
  ], { key: row => `${row.target} ${row.partition}`, attention: isFailing })}`;

/** @param {Get<'/api/v1/branches'>} response */
const instanceSection = ({ instances = [], instancesTruncated }) => html`
  <section>
    <h2>${t('Connected service instances')}</h2>
    ${instances.length ? nothing : hint(t('No Java service is connected to this node.'))}
    ${table('instances cards', instances, [
      { title: t('Service'), cell: row => [text(row.service), detail(text(row.tenant))] },
      { title: t('State'), cell: row => row.live ? t('Connected') : t('Not accepting calls') },
      {
        title: t('Branches'),
        cell: row => row.branches.map(branch => html`
          <div>
            ${text(branch.name)} <span class="quiet">${text(branch.fenceKind)} ${branch.deprecated ? t('deprecated') : ''}</span>
          </div>`),
      },
      { title: t('Version'), cell: row => text(row.clientVersion ?? '–') },
      { title: t('Calls / slots'), style: 'number', cell: row => `${count(row.callsInFlight)} / ${count(row.slots)}` },
    ], { attention: row => !row.live })}
    ${instancesTruncated ? note(t('The list is incomplete.')) : nothing}
  </section>`;

/** @type {OpenPage} */
export function open(scope) {
  const participants = seesWholeServer() ? scope.poll(3000, api.participants) : undefined;
  const branches = scope.poll(5000, api.branches);
  return {
    view() {
      const calls = participants ? participants.value && participantSection(participants.value) : lead(t('Participants'));
      return calls && [calls, branches.value && instanceSection(branches.value)];
    },
  };
}
