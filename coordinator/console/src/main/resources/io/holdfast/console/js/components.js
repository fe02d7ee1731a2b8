// Templates that several pages share.
/** @import { Summary } from './types.js' */
import { time } from './format.js';
import { t } from './i18n.js';
import { stateIcon } from './icons.js';
import { html, nothing, repeat } from './lit.js';
import { currentRoute, pageHref, transactionHref } from './routes.js';
import { text, visible } from './text.js';

/** @param {unknown} headline @param {unknown} [explanation] */
export const lead = (headline, explanation) => html`
  <div class="lead"><h1 tabindex="-1">${headline}</h1>${explanation ? html`<p>${explanation}</p>` : nothing}</div>`;

/** @param {unknown} content */
export const detail = content => content && content !== nothing ? html` <span class="detail">${content}</span>` : nothing;

/** @param {unknown} content */
export const hint = content => html`<p class="quiet">${content}</p>`;

/** Says that a result is incomplete. @param {unknown} content */
export const note = content => html`<p class="note">${content}</p>`;

/** @param {unknown} content */
export const emphasized = content => html`<em>${content}</em>`;

/** @param {string | undefined} message */
export const errorMessage = message => message ? html`<p class="error" role="alert">${text(message)}</p>` : nothing;

/** @param {string | null | undefined} instant */
export const timestamp = instant => instant ? html`<time datetime=${instant} title=${instant}>${time(instant)}</time>` : nothing;

/** @param {{gid: string, businessKey?: string}} transaction */
export const displayName = ({ gid, businessKey }) => businessKey ?? gid;

/** A link that covers its table row. @param {{gid: string, businessKey?: string}} transaction */
export const rowLink = transaction => html`<a data-row href=${transactionHref(transaction.gid)}>${text(displayName(transaction))}</a>`;

/** @param {Summary} summary */
export const summaryLink = summary => [stateIcon(summary, summary.branchesDone / summary.branches), rowLink(summary)];

/** @param {[string, string]} label */
export const labelLink = ([name, value]) => html`
  <a href=${pageHref('transactions', { label: `${name}=${value}` })}><span class="quiet">${text(name)}</span> ${text(value)}</a>`;

/** @param {string} url @param {unknown} label */
export const externalLink = (url, label) =>
  /^https?:\/\//i.test(url) ? html`<a href=${url} target="_blank" rel="noopener noreferrer">${label}</a>` : nothing;

/** An active filter. @param {string} name @param {string} value @param {string} hrefWithout */
export const chip = (name, value, hrefWithout) => html`
  <span class="chip">
    <span class="quiet">${name}</span> ${text(value)}
    <a href=${hrefWithout} aria-label=${t('Remove filter {0}', visible(value))}>×</a>
  </span>`;

/** A definition list without the entries that have no value. @param {[unknown, unknown][]} entries */
export const terms = entries => html`
  <dl class="terms">${entries.map(([name, value]) => value && value !== nothing ? html`<dt>${name}</dt><dd>${value}</dd>` : nothing)}</dl>`;

/**
 * A table, or nothing if there are no rows. On narrow screens each row becomes a card with labeled cells.
 * @template R
 * @param {string} className
 * @param {R[]} rows
 * @param {{title: string, cell: (row: R) => unknown, style?: string}[]} columns
 * @param {{key?: (row: R) => string, attention?: (row: R) => unknown}} options rows with controls need a key to keep their focus
 */
export const table = (className, rows, columns, { key, attention } = {}) => !rows.length ? nothing : html`
  <table class=${className}>
    <thead><tr>${columns.map(({ title, style }) => html`<th scope="col" class=${style ?? nothing}>${title}</th>`)}</tr></thead>
    <tbody>${repeat(rows, (row, index) => key?.(row) ?? index, row => html`
      <tr class=${attention?.(row) ? 'attention' : nothing}>
        ${columns.map(({ title, cell, style }) => html`<td class=${style ?? nothing} data-title=${title}>${cell(row)}</td>`)}
      </tr>`)}
    </tbody>
  </table>`;

/** Links to the first and next pages of the current list. @param {string | undefined} nextCursor */
export function pagination(nextCursor, nextLabel = t('Next page')) {
  const { name, parameters } = currentRoute();
  const { cursor, ...query } = Object.fromEntries(parameters);
  return html`
    <p class="pages">
      ${cursor && html`<a href=${pageHref(name, query)}>${t('First page')}</a>`}
      ${nextCursor && html`<a href=${pageHref(name, { ...query, cursor: nextCursor })}>${nextLabel}</a>`}
    </p>`;
}

/**
 * Adapts a handler to a form's submit event.
 * @param {(field: (name: string) => string, form: HTMLFormElement) => unknown} handler
 * @returns {(event: SubmitEvent & {target: HTMLFormElement}) => void}
 */
export const onSubmit = handler => event => {
  event.preventDefault();
  const data = new FormData(event.target);
  handler(name => String(data.get(name) ?? '').trim(), event.target);
};
