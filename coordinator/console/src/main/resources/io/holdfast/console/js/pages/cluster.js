// The nodes, their storage, and the workers.
/** @import { ClusterNode, Get, OpenPage } from '../types.js' */
import * as api from '../api.js';
import { detail, emphasized, hint, lead, table } from '../components.js';
import { bytes, count, duration, percent } from '../format.js';
import { plural, rich, t } from '../i18n.js';
import { html, nothing } from '../lit.js';
import { serverText, text } from '../text.js';

/** @param {Get<'/api/v1/nodes'>} response */
function summary({ clustered, nodes }) {
  const ready = nodes.filter(node => node.ready).length;
  if (!clustered) {
    const headline = ready ? t('The server is ready.') : emphasized(t('The server is not ready.'));
    return lead(headline, t('A single server has no replica. If its disk fails, changes since the last backup are lost.'));
  }
  const leader = nodes.find(node => node.leader);
  if (!leader) return lead(emphasized(t('No leader is reachable.')), t('Transactions continue when a quorum of nodes is available.'));
  const spare = ready - (Math.floor(nodes.length / 2) + 1);
  return lead(
    rich('{0} is the leader. {1} of {2} nodes are ready.', text(leader.id), ready < nodes.length ? emphasized(ready) : ready, nodes.length),
    spare > 0
      ? plural(spare, 'The cluster tolerates {0} node failure.', 'The cluster tolerates {0} node failures.')
      : emphasized(t('The cluster cannot tolerate another node failure.')));
}

/** @param {ClusterNode} node @param {boolean} clustered */
function nodeState(node, clustered) {
  if (!node.reachable) return t('Unreachable');
  if (node.ready === undefined) return t('Unknown');
  if (!node.ready) return t('Not ready');
  if (!clustered) return t('Ready');
  return node.leader ? t('Leader') : t('Follower');
}

/** @param {Get<'/api/v1/nodes'>} response */
const nodeTables = ({ nodes, clustered }) => html`
  ${table('nodes cards', nodes, [
    { title: t('Node'), cell: node => [text(node.id), detail(text(node.api))] },
    { title: t('State'), cell: node => [nodeState(node, clustered), detail(serverText(node.problem))] },
    { title: t('Version'), cell: node => text(node.version) },
    {
      title: t('Log position'),
      style: 'number',
      cell: node => [count(node.appliedEntry), detail(node.lagEntries && t('{0} behind', node.lagEntries))],
    },
    { title: 'CPU', style: 'number', cell: node => percent(node.cpu) },
    { title: t('Heap'), style: 'number', cell: node => `${bytes(node.heapBytes)} / ${bytes(node.maxHeapBytes)}` },
    { title: t('Uptime'), style: 'number', cell: node => duration(node.uptimeSeconds && node.uptimeSeconds * 1000) },
  ], { attention: node => !node.ready })}
  <section>
    <h2>${t('Storage')}</h2>
    ${table('cards', nodes, [
      { title: t('Node'), cell: node => text(node.id) },
      { title: t('Free space for the log'), style: 'number', cell: node => bytes(node.logFreeBytes) },
      { title: t('Free space for the store'), style: 'number', cell: node => bytes(node.storeFreeBytes) },
      { title: t('Log since the last snapshot'), style: 'number', cell: node => bytes(node.bytesSinceSnapshot) },
      { title: t('Log sync latency, p99'), style: 'number', cell: node => duration(node.syncP99Millis) },
    ])}
  </section>`;

/** @param {Get<'/api/v1/workers'>} response */
function workerSection({ workers, required }) {
  const absent = required ? emphasized(t('No worker is connected, so calls are waiting.')) : t('The server calls participants itself.');
  return html`
    <section>
      <h2>${t('Workers')}</h2>
      ${workers.length ? nothing : hint(absent)}
      ${table('cards', workers, [
        { title: t('Worker'), cell: worker => [text(worker.name), detail(worker.leaving && t('Draining'))] },
        { title: t('Calls / slots'), style: 'number', cell: worker => `${count(worker.calls)} / ${count(worker.slots)}` },
        { title: 'CPU', style: 'number', cell: worker => percent(worker.cpuLoad) },
        { title: t('Last heartbeat'), style: 'number', cell: worker => t('{0} ago', duration(worker.silentMillis)) },
      ])}
    </section>`;
}

/** @type {OpenPage} */
export function open(scope) {
  const nodes = scope.poll(3000, api.nodes);
  const workers = scope.poll(3000, api.workers);
  return { view: () => nodes.value && [summary(nodes.value), nodeTables(nodes.value), workers.value && workerSection(workers.value)] };
}
