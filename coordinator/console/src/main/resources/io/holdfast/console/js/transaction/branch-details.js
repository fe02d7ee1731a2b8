// The selected branch: workflow steps, attempts, payload and addresses.
/** @import { Scope } from '../scope.js' */
/** @import { Attempts, Branch, Transaction } from '../types.js' */
import { detail, hint, table, terms, timestamp } from '../components.js';
import { bytes, duration, time } from '../format.js';
import { plural, rich, t } from '../i18n.js';
import { html, nothing } from '../lit.js';
import { block, text } from '../text.js';
import { ONGOING, operationName, resultName } from '../vocabulary.js';
import { payloadView } from './payload.js';
import { resourceView } from './resource.js';
import { workflowView } from './workflow.js';

/** @param {Attempts} history @param {string} branchId */
function attemptTable(history, branchId) {
  const attempts = history.attempts.filter(attempt => attempt.branchId === branchId).reverse();
  const completed = history.completedCalls?.filter(call => call.branchId === branchId) ?? [];
  const calls = table('calls', attempts, [
    { title: t('Time'), cell: attempt => timestamp(attempt.at) },
    { title: t('Operation'), cell: attempt => operationName(attempt.operation) },
    { title: t('Result'), cell: attempt => [resultName(attempt.result), detail(text(attempt.error, 160))] },
    { title: t('Duration'), style: 'number', cell: attempt => duration(attempt.tookMillis) },
  ]);
  return html`
    ${attempts.length ? html`<div class="attempts" tabindex="0" role="group" aria-label=${t('Attempts')}>${calls}</div>` : nothing}
    ${completed.map(call => hint(t('{0}: {1}', operationName(call.operation), plural(call.attempts, '{0} attempt', '{0} attempts'))))}
    ${attempts.length || completed.length ? nothing : hint(t('No calls are recorded. Try calls are not listed.'))}
    ${history.complete
      ? nothing
      : hint(t('Earlier attempts may be missing. The leader has kept the latest since {0}.', time(history.since)))}`;
}

/** @param {Scope} scope @param {Transaction} transaction @param {Branch} selected */
export function branchDetails(scope, { gid, mode }, { branchId, payloadBytes, forward }) {
  const payload = payloadBytes ? payloadView(scope, gid, branchId, 'payload') : undefined;
  const workflow = mode === 'saga' && forward.url?.startsWith('branch:') ? workflowView(scope, gid, branchId) : undefined;
  /** @type {(() => unknown) | undefined} */
  let tryResult;

  /** @param {Branch} branch @param {Attempts | null | undefined} history */
  return (branch, history) => {
    if (branch.tryResultBytes) tryResult ??= payloadView(scope, gid, branchId, 'tryResult');
    return html`
      ${workflow?.()}
      <section class="details">
        <div>
          <h2>${rich('Calls to {0}', text(branchId))}</h2>
          ${history && attemptTable(history, branchId)}
        </div>
        <div>
          <h2>${t('Payload')} <span class="quiet">${bytes(payloadBytes)}</span></h2>
          ${payload?.()}
          ${tryResult && html`<h3>${t('Try result')}</h3>${tryResult()}`}
          ${branch.lastError && branch.lastError !== ONGOING ? html`<h3>${t('Last error')}</h3>${block(branch.lastError)}` : nothing}
          ${branch.resource ? resourceView(gid, branch.resource) : terms([
            [operationName(branch.forward.operation), text(branch.forward.url)],
            [operationName(branch.backward.operation), text(branch.backward.url)],
            [t('Depends on'), text(branch.after?.join(', '))],
          ])}
        </div>
      </section>`;
  };
}
