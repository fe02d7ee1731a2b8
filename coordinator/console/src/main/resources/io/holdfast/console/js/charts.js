// Column charts of the last hour.
import { millisSince } from './clock.js';
import { t } from './i18n.js';
import { html, nothing, svg } from './lit.js';

const MINUTES = 60;
const HEIGHT = 30;

/** @param {string} label @param {number[]} values one per minute @param {number[]} highlighted the part of each value to highlight */
export function columnChart(label, values, highlighted = []) {
  const peak = Math.max(0, ...values);
  /** @param {number[]} series @param {string} className */
  const columns = (series, className) => series.map((value, minute) => {
    const height = value / Math.max(1, peak) * (HEIGHT - 2);
    return value > 0 ? svg`<rect class=${className} x=${minute + 0.12} width=".76" y=${HEIGHT - height} height=${height}/>` : nothing;
  });
  return html`
    <svg class="columns" viewBox="0 0 ${MINUTES} ${HEIGHT}" preserveAspectRatio="none" role="img"
      aria-label=${t('{0} over the last hour; peak {1}', label, Math.round(peak))}>
      ${columns(values, '')}${columns(highlighted, 'attention')}<path d="M0 ${HEIGHT}H${MINUTES}"/>
    </svg>`;
}

/**
 * Averages samples per minute, oldest first.
 * @template {{at: string}} S @param {S[]} samples @param {(sample: S) => number | undefined} valueOf
 */
export function perMinute(samples, valueOf) {
  const buckets = Array.from({ length: MINUTES }, () => ({ sum: 0, count: 0 }));
  for (const sample of samples) {
    const bucket = buckets[MINUTES - 1 - Math.trunc(millisSince(sample.at) / 60_000)];
    const value = valueOf(sample);
    if (bucket && value !== undefined) {
      bucket.sum += value;
      bucket.count++;
    }
  }
  return buckets.map(({ sum, count }) => count ? sum / count : 0);
}
