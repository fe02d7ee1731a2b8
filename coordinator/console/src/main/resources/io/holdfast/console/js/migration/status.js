// The progress of a migration: the current step, both coordinators side by side, and the gates.
import { emphasized, hint, lead, table, terms } from '../components.js';
import { count, duration } from '../format.js';
import { rich, t } from '../i18n.js';
import { html, nothing } from '../lit.js';
import { block, serverText, text } from '../text.js';
import { names } from '../vocabulary.js';

/**
 * @typedef {{name: string} & Record<'requests' | 'failed' | 'undecided' | 'notTaken' | 'p50Millis' | 'p95Millis', number>} Upstream
 *
 * @typedef {object} Status the controller's status.json
 * @property {string} service
 * @property {string} step "back" before the first step and after a rollback
 * @property {string[]} steps
 * @property {string} [nextStep]
 * @property {boolean} [finished]
 * @property {number} holdMillis how long the gates must pass before the next step
 * @property {number} goodMillis how long they have passed
 * @property {number} windowMillis the period that the request counts cover
 * @property {number} switchMillis how long the last change took to reach all routers, or -1
 * @property {number} revision
 * @property {string} changedBy
 * @property {string} reason
 * @property {number} mismatches
 * @property {Upstream} old
 * @property {Upstream} new
 * @property {Upstream[]} [upstreams]
 * @property {{gate: string, level: string, text: string}[]} gates
 * @property {string[]} obstacles
 * @property {{name: string, revision: number, requests: number}[]} instances
 * @property {{gid: string, problem: string}[]} problems
 */

const stepName = names({ shadow: 'shadow', drain: 'drain' });
const gateResult = names({ good: 'Passed', wait: 'Waiting', bad: 'Failed', bad_at_once: 'Failed' });

/** @param {Status} status */
function headline({ service, step, finished }) {
  if (finished) return rich('The migration of {0} is finished.', text(service));
  if (step === 'back') return rich('The migration of {0} has not started or was rolled back.', text(service));
  return rich('{0} is at step {1}.', text(service), stepName(step));
}

/** @param {Status} status */
const stepList = ({ steps, step, finished }) => html`
  <ol class="steps">${steps.map((name, index) => html`
    <li class=${finished || index < steps.indexOf(step) ? 'past' : ''} aria-current=${name === step && !finished ? 'step' : nothing}>
      ${stepName(name)}
    </li>`)}
  </ol>`;

/** @param {Status} status */
const traffic = status => html`
  <section>
    <h2>${t('Requests in the last {0}', duration(status.windowMillis))}</h2>
    ${table('cards', status.upstreams?.length ? status.upstreams : [status.old, status.new], [
      { title: t('Upstream'), cell: side => text(side.name) },
      { title: t('Requests'), style: 'number', cell: side => count(side.requests) },
      { title: t('Failed'), style: 'number', cell: side => count(side.failed) },
      { title: t('Undecided'), style: 'number', cell: side => count(side.undecided) },
      { title: t('Not accepted'), style: 'number', cell: side => count(side.notTaken) },
      {
        title: t('Latency, p50 / p95'),
        style: 'number',
        cell: side => side.requests ? `${duration(side.p50Millis)} / ${duration(side.p95Millis)}` : '–',
      },
    ])}
  </section>`;

/** @param {Status} status */
const gates = status => html`
  <section>
    <h2>${t('Gates')}</h2>
    ${table('gates cards', status.gates, [
      { title: t('Name'), cell: gate => text(gate.gate) },
      { title: t('Result'), cell: gate => gateResult(gate.level) },
      { title: t('Details'), cell: gate => serverText(gate.text) },
    ], { attention: gate => gate.level.startsWith('bad') })}
    ${hint(t('Passing for {0} of the required {1}.', duration(status.goodMillis), duration(status.holdMillis)))}
  </section>`;

/** @param {Status} status */
const commands = ({ finished, step, nextStep, obstacles }) => finished ? nothing : html`
  <section class="move">
    <h2>${t('Next step')} <span class="quiet">${nextStep && stepName(nextStep)}</span></h2>
    <ul class="effects">${obstacles.map(obstacle => html`<li>${serverText(obstacle)}</li>`)}</ul>
    ${block(`holdfast migrate ${nextStep ? 'advance' : 'finish --key FILE'}`)}
    ${step === 'back' ? nothing : html`<h2>${t('Rollback')}</h2>${block('holdfast migrate rollback')}`}
  </section>`;

/** @param {Status} status */
const routers = ({ instances, revision, changedBy, reason, switchMillis }) => html`
  <section>
    <h2>${t('Routers')}</h2>
    ${table('cards', instances, [
      { title: t('Name'), cell: router => text(router.name) },
      { title: t('Rules revision'), style: 'number', cell: router => router.revision },
      { title: t('Requests'), style: 'number', cell: router => count(router.requests) },
    ], { attention: router => router.revision !== revision })}
    ${terms([
      [t('Rules revision'), revision],
      [t('Changed by'), text(changedBy)],
      [t('Reason'), text(reason)],
      [t('Propagation time'), switchMillis >= 0 && duration(switchMillis)],
    ])}
  </section>`;

/** @param {Status} status */
export const statusView = status => html`
  ${lead(headline(status), status.mismatches > 0 && emphasized(t('Reconciliation mismatches: {0}', status.mismatches)))}
  ${stepList(status)}
  ${table('cards', status.problems, [
    { title: t('Transaction'), cell: ({ gid }) => text(gid) },
    { title: t('Details'), cell: ({ problem }) => serverText(problem) },
  ], { attention: () => true })}
  ${traffic(status)}
  <div class="split">${gates(status)}${commands(status)}</div>
  ${routers(status)}`;
