// Keeps rows in place under the pointer or the focus, so that a click never opens the wrong transaction.
/** @import { Summary } from './types.js' */

/** @param {string} selector the table */
export function stableRows(selector) {
  /** @type {Summary[]} */
  let rows = [];
  /** @param {Summary[]} latest */
  return latest => {
    const fresh = new Map(latest.map(row => [row.gid, row]));
    const frozen = document.querySelector(`${selector}:hover, ${selector}:focus-within`);
    rows = frozen ? rows.map(row => fresh.get(row.gid) ?? row) : [...fresh.values()];
    return { rows, outdated: rows.length !== fresh.size || rows.some(row => !fresh.has(row.gid)) };
  };
}
