// The steps of a Java workflow, which a connected instance reads from its service's database. The steps of dtm's workflows are branches.
/** @import { Scope } from '../scope.js' */
import * as api from '../api.js';
import { detail, hint, note, table, timestamp } from '../components.js';
import { rich, t } from '../i18n.js';
import { html, nothing } from '../lit.js';
import { serverText, text } from '../text.js';
import { names } from '../vocabulary.js';

const stepState = names({ started: 'In progress', done: 'Succeeded', rejected: 'Rejected', undone: 'Undone, if it has an undo' });

const unavailableReason = names({
  no_record: 'No steps are recorded: the workflow has not started, or its records were deleted.',
  no_instance: 'Workflow steps cannot be read because no instance of the service is connected.',
  unsupported: 'The client library of the service is too old to report workflow steps.',
  failed: 'The service could not read the workflow steps.',
});

/** @param {Scope} scope @param {string} gid @param {string} branchId */
export function workflowView(scope, gid, branchId) {
  /** The position of each page visited so far. */
  const positions = [0];
  const workflow = scope.poll(3000, () => api.steps(gid, branchId, positions.at(-1)), page => page?.status === 'not_workflow');

  function previousPage() {
    if (positions.length > 1) positions.pop();
    workflow.refresh();
  }

  /** @param {number} position */
  function nextPage(position) {
    if (!positions.includes(position)) positions.push(position);
    workflow.refresh();
  }

  return () => {
    const page = workflow.value;
    if (!page || page.status === 'not_workflow') return nothing;
    const { next } = page;
    return html`
      <section class="workflow">
        <h2>${t('Workflow steps')} <span class="quiet">${text(page.service)}</span></h2>
        ${page.status === 'available'
          ? nothing
          : note([unavailableReason(page.status), detail(page.status === 'failed' && serverText(page.detail))])}
        ${page.waitsUntil && note(rich('The workflow is waiting as planned until {0}.', timestamp(page.waitsUntil)))}
        ${table('cards', page.steps, [
          { title: t('Step'), cell: step => html`<span class="quiet">${step.number}</span> ${text(step.name)}` },
          { title: t('State'), cell: step => stepState(step.state) },
          { title: t('Result'), style: 'mono', cell: step => text(step.resultTruncated ? `${step.result}…` : step.result) },
          { title: t('Updated'), style: 'number', cell: step => timestamp(step.changedAt) },
        ])}
        ${page.waitsUntil && hint(t('The waiting step may be listed only after it ends.'))}
        <p class="actions">
          ${positions.length > 1 ? html`<button @click=${previousPage}>${t('Previous page')}</button>` : nothing}
          ${next ? html`<button @click=${() => nextPage(next)}>${t('Next page')}</button>` : nothing}
        </p>
      </section>`;
  };
}
