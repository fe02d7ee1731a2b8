// Icons. The shape shows a transaction's state; the accent color means only that it needs attention.
/** @import { Summary, Transaction } from './types.js' */
import { html, nothing, svg } from './lit.js';

const ICONS = {
  search: svg`<path d="M6.5 2a4.5 4.5 0 1 0 0 9 4.5 4.5 0 0 0 0-9M10 10l4 4"/>`,
  theme: svg`<circle cx="8" cy="8" r="6"/><path class="half" d="M8 2a6 6 0 0 0 0 12z"/>`,
  copy: svg`<path d="M5.5 5.5h8v8h-8zM10.5 5.5v-3h-8v8h3"/>`,
  back: svg`<path d="M9.5 3 4.5 8l5 5"/>`,
};

/** @param {keyof typeof ICONS} name */
export const icon = name => html`<svg class="icon" viewBox="0 0 16 16" width="16" height="16" aria-hidden="true">${ICONS[name]}</svg>`;

/** A circular sector, clockwise from the top. @param {number} ratio */
function sector(ratio) {
  const angle = Math.min(ratio, 0.999) * 2 * Math.PI;
  return svg`<path class="fill" d="M7 7V3A4 4 0 ${ratio > 0.5 ? 1 : 0} 1 ${7 + 4 * Math.sin(angle)} ${7 - 4 * Math.cos(angle)}Z"/>`;
}

/** @param {Summary | Transaction} transaction @param {number} progress */
function shape(transaction, progress) {
  if (transaction.paused && !transaction.finished) return svg`<path class="fill" d="M3.5 2.5h2.5v9h-2.5zM8 2.5h2.5v9H8z"/>`;
  switch (transaction.state) {
    case 'CONFIRMED': return svg`<circle class="fill" cx="7" cy="7" r="5.5"/><path class="cut" d="M4.5 7.2 6.3 9l3.4-3.8"/>`;
    case 'CANCELLED': return svg`<circle class="line" cx="7" cy="7" r="5"/><path class="line" d="M4.6 7h4.8"/>`;
    case 'SETTLED_BY_HAND': return svg`<path class="line" d="M2.2 2.2h9.6v9.6H2.2zM4.8 7h4.4"/>`;
    case 'TRYING': return svg`<circle class="line dashed" cx="7" cy="7" r="5"/>`;
    default: return svg`<circle class="line" cx="7" cy="7" r="5.5"/>${progress > 0 ? sector(progress) : nothing}`;
  }
}

/** @param {Summary | Transaction} transaction @param {number} progress the fraction of completed branches */
export const stateIcon = (transaction, progress) => html`<svg class="mark ${transaction.needsAttention ? 'attention' : ''}"
  viewBox="0 0 14 14" width="14" height="14" aria-hidden="true">${shape(transaction, progress)}</svg>`;
