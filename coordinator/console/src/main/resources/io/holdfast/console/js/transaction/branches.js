// The table of branches with their timelines.
/** @import { Attempt, Branch, Transaction } from '../types.js' */
import { detail } from '../components.js';
import { countdown } from '../format.js';
import { language, t } from '../i18n.js';
import { html, nothing, repeat } from '../lit.js';
import { redraw } from '../redraw.js';
import { text } from '../text.js';
import { lastResponse } from '../vocabulary.js';
import { branchStatus, isBlocked, isPending } from './branch-state.js';
import { axis, lane, timeScale } from './timeline.js';

/** Of a larger transaction, only this many branches are shown at first, starting with the pending ones. */
const INITIAL_ROWS = 14;

/** @param {Branch} branch */
const isOpen = branch => isPending(branch) || isBlocked(branch);

/** @param {Transaction} transaction @param {{inFlight: boolean, nextAttemptAt?: string}} call */
function nextCall({ paused }, { inFlight, nextAttemptAt }) {
  if (inFlight) return t('In progress');
  return nextAttemptAt && !paused ? countdown(nextAttemptAt) : '';
}

/** @param {(branch: Branch) => void} select */
export function branchTable(select) {
  let expanded = false;
  const expand = () => {
    expanded = true;
    redraw();
  };

  /** @param {Transaction} transaction @param {Attempt[]} attempts @param {Branch | undefined} selected */
  return (transaction, attempts, selected) => {
    const { branches } = transaction;
    if (!branches.length) return html`<p class="empty">${t('No branches are registered.')}</p>`;
    const scale = timeScale(transaction);
    const shown = expanded || branches.length <= INITIAL_ROWS
      ? branches
      : [...branches.filter(isOpen), ...branches.filter(branch => !isOpen(branch))].slice(0, INITIAL_ROWS);

    /** @param {Branch} branch */
    const row = branch => html`
      <tr class=${branch === selected ? 'chosen' : ''}>
        <td>
          <button class="pick" data-row aria-pressed=${branch === selected} @click=${() => select(branch)}>
            ${text(branch.step?.id ?? branch.branchId)}
          </button>
        </td>
        <td class="time">${lane(scale, transaction, branch, attempts.filter(attempt => attempt.branchId === branch.branchId))}</td>
        <td>
          ${language() === 'en' ? branch.stateText : branchStatus(branch, transaction)}
          ${detail(isOpen(branch) && lastResponse(branch.lastError))}
        </td>
        <td class="number">${nextCall(transaction, branch)}</td>
      </tr>`;

    return html`
      <table class="branches">
        <thead>
          <tr>
            <th scope="col">${branches[0].step ? t('Step') : t('Branch')}</th>
            <th scope="col" class="time"><span class="out">${t('Timeline')}</span>${axis(scale)}</th>
            <th scope="col">${t('State')}</th>
            <th scope="col" class="number">${t('Next call')}</th>
          </tr>
        </thead>
        <tbody>${repeat(shown, branch => branch.branchId, row)}</tbody>
      </table>
      ${shown === branches ? nothing : html`<p><button @click=${expand}>${t('Show all {0} branches', branches.length)}</button></p>`}`;
  };
}
