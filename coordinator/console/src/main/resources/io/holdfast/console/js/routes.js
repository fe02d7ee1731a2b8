// Addresses within the console. Filters are part of the address, so a link shows the same view.
/** @import { Query } from './types.js' */

/** Omits empty parameters and repeats those with a list of values. @param {Query} query */
export function queryString(query) {
  const parameters = new URLSearchParams();
  for (const [name, values] of Object.entries(query)) {
    for (const value of [values].flat()) {
      if (value !== undefined && value !== '') parameters.append(name, String(value));
    }
  }
  const encoded = parameters.toString();
  return encoded && '?' + encoded;
}

/** @param {string} page @param {Query} query */
export const pageHref = (page, query = {}) => `#/${page}${queryString(query)}`;

/** @param {string} gid */
export const transactionHref = gid => `#/t/${encodeURIComponent(gid)}`;

export function currentRoute() {
  const [, name = '', id = '', query = ''] = /^#\/?([^/?]*)\/?([^?]*)(.*)/.exec(location.hash) ?? [];
  const parameters = new URLSearchParams(query);
  try {
    return { name, id: decodeURIComponent(id), parameters };
  } catch {
    // A gid with a percent sign was pasted into the address without encoding.
    return { name, id, parameters };
  }
}
