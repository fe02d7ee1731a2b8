// One transaction: why it is waiting, what happens next, and every call.
/** @import { Branch, OpenPage, Transaction } from '../types.js' */
/** @import { Scope } from '../scope.js' */
import * as api from '../api.js';
import { displayName, hint, labelLink, lead, terms, timestamp } from '../components.js';
import { age, duration, elapsed } from '../format.js';
import { nullOn } from '../http.js';
import { rich, t } from '../i18n.js';
import { icon } from '../icons.js';
import { html } from '../lit.js';
import { redraw } from '../redraw.js';
import { text, visible } from '../text.js';
import { transactionActions } from '../transaction/actions.js';
import { branchDetails } from '../transaction/branch-details.js';
import { isBlocked, isPending } from '../transaction/branch-state.js';
import { branchTable } from '../transaction/branches.js';
import { diagnosis, remainingWork, stateLine } from '../transaction/diagnosis.js';
import { sagaGraph } from '../transaction/graph.js';
import { childrenView, PARENT_LABEL, relatedLinks } from '../transaction/related.js';
import { signalTable } from '../transaction/waits.js';
import { commandName, typesOf } from '../vocabulary.js';

/** @param {Transaction} transaction */
const facts = ({ gid, createdAt, finishedAt, labels = {}, ...transaction }) => html`
  <p class="facts">
    <span class="mono">${text(gid)}</span>
    <span>${typesOf(transaction)}</span>
    <span>${finishedAt
      ? rich('started {0}, took {1}', timestamp(createdAt), elapsed(createdAt, finishedAt))
      : rich('started {0}, {1} ago', timestamp(createdAt), age(createdAt))}</span>
    ${Object.entries(labels).filter(([name]) => name !== PARENT_LABEL).map(labelLink)}
  </p>`;

/** @param {Transaction} transaction */
const auditTrail = ({ audit }) => !audit.length ? hint(t('No operator commands.')) : html`
  <ol class="audit">${audit.map(line => html`
    <li>
      ${timestamp(line.at)} <strong>${text(line.actor)}</strong> ${commandName(line.action)}
      <span class="quiet">${text(line.reason, Infinity)}</span>
    </li>`)}
  </ol>`;

/** @param {Transaction} transaction */
const properties = ({ deadlineMillis, policy, wire, callback, dueAt, result }) => terms([
  [t('Deadline'), deadlineMillis ? duration(deadlineMillis) : t('None')],
  [t('Call timeout'), duration(policy.callTimeoutMillis)],
  [t('Backoff'), t('{0} to {1}', duration(policy.retryBaseMillis), duration(policy.retryCapMillis))],
  [t('Retry limit'), policy.retryLimit],
  [t('Protocol'), text(wire)],
  [t('Callback'), text(callback?.url)],
  [t('Delivery time'), timestamp(dueAt)],
  [t('Result'), text(result)],
]);

/** The page of a transaction that exists. @param {Scope} scope @param {() => Transaction} latest @param {() => unknown} refresh */
function details(scope, latest, refresh) {
  const { gid } = latest();
  const attempts = scope.poll(1500, async () => ({ final: latest().finished, history: await api.attempts(gid) }), read => !!read?.final);
  const actions = transactionActions(latest, refresh);
  const children = childrenView(scope, latest);
  const branches = branchTable(select);
  /** @type {{branchId: string, scope: Scope, view: ReturnType<typeof branchDetails>} | undefined} */
  let selection;

  /** @param {Branch} branch */
  function select(branch) {
    selection?.scope.close();
    const branchScope = scope.child();
    selection = { branchId: branch.branchId, scope: branchScope, view: branchDetails(branchScope, latest(), branch) };
    redraw();
  }

  function view() {
    const transaction = latest();
    const first = transaction.branches.find(isBlocked) ?? transaction.branches.find(isPending) ?? transaction.branches[0];
    if (!selection && first) select(first);
    const selected = transaction.branches.find(branch => branch.branchId === selection?.branchId);
    const history = attempts.value?.history;
    return html`
      <div class="title">
        <a class="up" href="#/transactions" aria-label=${t('Transactions')}>${icon('back')}</a>
        <h1 tabindex="-1" class="key">${text(displayName(transaction))}</h1>
        ${actions.buttons()}
      </div>
      ${stateLine(transaction)}
      ${facts(transaction)}
      ${relatedLinks(transaction)}
      ${diagnosis(transaction)}
      ${remainingWork(transaction)}
      ${actions.outcome()}
      ${sagaGraph(transaction, selected, select)}
      ${branches(transaction, history?.attempts ?? [], selected)}
      ${selected && selection?.view(selected, history)}
      ${signalTable(transaction)}
      ${children()}
      <section class="rest">
        <div><h2>${t('Audit trail')}</h2>${auditTrail(transaction)}</div>
        <div><h2>${t('Properties')}</h2>${properties(transaction)}</div>
      </section>`;
  }

  return { view, retry: actions.retry };
}

/** @type {OpenPage} */
export function open(scope, { id: gid }) {
  const transaction = scope.poll(1500, () => nullOn(api.transaction(gid), 404), value => Boolean(value?.finished));
  scope.watch(api.transactionPath(gid, '/events'), transaction, () => transaction.value === null || Boolean(transaction.value?.finished));
  /** @type {ReturnType<typeof details> | undefined} */
  let content;

  return {
    title: () => visible(displayName(transaction.value ?? { gid })),
    retry: () => content?.retry(),
    view() {
      const { value } = transaction;
      if (value === null) return lead(t('Transaction not found'), rich('{0} does not exist, or its retention period has ended.', text(gid)));
      if (value) content ??= details(scope, () => transaction.value ?? value, () => transaction.refresh());
      return content?.view();
    },
  };
}
