// The calls of a transaction over time. For long transactions the axis is logarithmic: the first milliseconds and the last hour are both
// legible, and retries with exponential backoff are evenly spaced.
/** @import { Attempt, Branch, Transaction } from '../types.js' */
import { now } from '../clock.js';
import { duration, time } from '../format.js';
import { t } from '../i18n.js';
import { html, nothing, svg } from '../lit.js';
import { operationName, resultName } from '../vocabulary.js';

const MAX_LINEAR_MILLIS = 3000;
/** Below this duration the logarithmic axis is nearly linear. */
const LOG_UNIT_MILLIS = 30;
const LINEAR_STEPS_MILLIS = [10, 20, 50, 100, 200, 500];
const LOG_TICKS_MILLIS = [100, 1000, 10_000, 60_000, 600_000, 3_600_000, 36_000_000, 864_000_000];
/** Aligns the calls with the first line of text in a row. */
const LANE_Y = 16;

/** @typedef {ReturnType<typeof timeScale>} Scale */

/** Maps times to positions in percent, and places the axis labels so that they do not overlap. @param {Transaction} transaction */
export function timeScale({ createdAt, decidedAt, finishedAt }) {
  const start = Date.parse(createdAt);
  const total = Math.max(1, (finishedAt ? Date.parse(finishedAt) : now()) - start);
  const linear = total <= MAX_LINEAR_MILLIS;
  /** @param {number} millis */
  const stretch = millis => linear ? millis : Math.log1p(millis / LOG_UNIT_MILLIS);
  /** @param {string} instant */
  const position = (instant, plusMillis = 0) =>
    100 * Math.min(1, stretch(Math.max(0, Date.parse(instant) + plusMillis - start)) / stretch(total));

  const labels = [{ x: 0, text: t('started'), style: 'start' }, { x: 100, text: finishedAt ? t('finished') : t('now'), style: 'finish' }];
  /** @param {number} x @param {number} distance */
  const isFree = (x, distance) => labels.every(label => Math.abs(label.x - x) > distance);
  const decision = decidedAt ? position(decidedAt) : undefined;
  if (decision && isFree(decision, 12)) labels.push({ x: decision, text: t('decided'), style: isFree(decision, 22) ? 'ink' : 'ink tight' });

  const step = LINEAR_STEPS_MILLIS.find(millis => total / millis <= 6) ?? total;
  const ticks = [];
  for (const millis of linear ? [1, 2, 3, 4, 5].map(index => index * step) : LOG_TICKS_MILLIS) {
    const x = position(createdAt, millis);
    if (isFree(x, 11)) {
      labels.push({ x, text: duration(millis), style: isFree(x, 22) ? '' : 'tight' });
      ticks.push(x);
    }
  }
  return { position, labels, ticks, decision };
}

/** @param {Scale} scale */
export const axis = ({ labels }) => html`
  <svg class="axis" width="100%" height="18" aria-hidden="true">
    ${labels.map(({ x, text, style }) => svg`<text x="${x}%" y="13" class=${style}>${text}</text>`)}
  </svg>`;

/** @param {string} style @param {number} x */
const vertical = (style, x) => svg`<line class=${style} x1="${x}%" x2="${x}%" y1="0" y2="100%"/>`;

/** @param {string} style @param {number} from @param {number} to */
const horizontal = (style, from, to) => svg`<line class=${style} x1="${from}%" x2="${to}%" y1=${LANE_Y} y2=${LANE_Y}/>`;

/** @param {string} result */
function resultShape(result) {
  switch (result) {
    case 'success': return svg`<circle class="done" r="3.5"/>`;
    case 'ongoing': return svg`<circle class="open" r="2.5"/>`;
    case 'failure': return svg`<circle class="open" r="4"/><path class="failed" d="M-2 0h4"/>`;
    default: return svg`<path class="failed" d="M-3-3 3 3M3-3-3 3"/>`;
  }
}

/** @param {Scale} scale @param {{operation: string, at: string, result: string, tookMillis?: number}} attempt */
const attemptMark = ({ position }, { operation, at, result, tookMillis }) => svg`
  <g>
    <title>${operationName(operation)}, ${time(at)}: ${resultName(result)}</title>
    ${horizontal('call', position(at), position(at, tookMillis))}
    <svg class="end" x="${position(at, tookMillis)}%" y=${LANE_Y}>${resultShape(result)}</svg>
  </g>`;

/**
 * One branch's row. A call whose attempts the leader no longer has is drawn at its durable completion time.
 * @param {Scale} scale @param {Transaction} transaction @param {Branch} branch @param {Attempt[]} attempts
 */
export function lane(scale, transaction, branch, attempts) {
  const completions = [branch.forward, branch.backward].flatMap(({ operation, doneAt, progress }) => {
    const result = progress === 'done' && branch.step?.succeeded !== false ? 'success' : 'failure';
    const recorded = attempts.some(attempt => attempt.operation === operation && attempt.result === result);
    return doneAt && !recorded && progress !== 'abandoned' ? [{ operation, at: doneAt, result }] : [];
  });
  return html`
    <svg class="lane ${transaction.needsAttention ? 'attention' : ''}" aria-hidden="true">
      ${scale.ticks.map(x => vertical('tick', x))}
      ${transaction.mode === 'tcc' ? horizontal('try', 0, scale.decision ?? 100) : nothing}
      ${scale.decision === undefined ? nothing : vertical('decided', scale.decision)}
      ${[...attempts, ...completions].map(attempt => attemptMark(scale, attempt))}
      ${branch.inFlight && branch.lastAttemptAt ? horizontal('call', scale.position(branch.lastAttemptAt), 100) : nothing}
    </svg>`;
}
