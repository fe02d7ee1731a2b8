// Transport for the REST API. URLs are relative to the page, so the console works under any path prefix.
/** @import { Query } from './types.js' */
import { synchronize } from './clock.js';
import { t } from './i18n.js';
import { queryString } from './routes.js';

const READ_TIMEOUT_MILLIS = 15_000;
const COMMAND_TIMEOUT_MILLIS = 60_000;

/** The server accepts the session cookie only with this header, which a page of another origin cannot send. */
const CSRF_HEADER = { 'X-Holdfast-Console': '1' };

export const SERVER_URL = new URL('..', location.href).href.replace(/\/$/, '');

/** The value of --server in suggested commands. The command line accepts no path prefix, so the user has to name a node instead. */
export const CLI_SERVER = SERVER_URL === location.origin ? SERVER_URL : 'NODE_URL';

export class ApiError extends Error {
  /** @param {number} status the HTTP status, or 0 if there was no response @param {string} message */
  constructor(status, message) {
    super(message);
    this.status = status;
  }
}

/** @param {unknown} error */
export const messageOf = error => error instanceof Error ? error.message : String(error);

/** @param {unknown} error @param {number[]} statuses */
export const hasStatus = (error, ...statuses) => error instanceof ApiError && statuses.includes(error.status);

/** @param {unknown} error */
export const isUnavailable = error => hasStatus(error, 0, 502, 503, 504);

/**
 * Resolves to null if the request fails with one of the given statuses.
 * @template T @param {Promise<T>} response @param {number[]} statuses
 */
export const nullOn = (response, ...statuses) => response.catch(error => {
  if (hasStatus(error, ...statuses)) return null;
  throw error;
});

/** @param {string} path relative to the server's root @param {RequestInit} options */
export async function send(path, options, timeoutMillis = READ_TIMEOUT_MILLIS) {
  try {
    return await fetch(`${SERVER_URL}/${path}`, { ...options, cache: 'no-store', signal: AbortSignal.timeout(timeoutMillis) });
  } catch {
    throw new ApiError(0, t('The server is not responding.'));
  }
}

/** @param {'GET' | 'POST' | 'DELETE'} method @param {string} path @param {object} [body] */
export async function request(method, path, body, timeoutMillis = COMMAND_TIMEOUT_MILLIS) {
  const headers = { ...CSRF_HEADER, Accept: 'application/json', ...(body && { 'Content-Type': 'application/json' }) };
  const response = await send(`api/v1/${path}`, { method, headers, body: JSON.stringify(body) }, timeoutMillis);
  synchronize(response.headers.get('Date'));
  const json = await response.json().catch(() => null);
  if (response.ok && json) return json;
  throw new ApiError(response.status, json?.message ?? t('Unexpected response with HTTP status {0}.', response.status));
}

/** @param {string} path @param {Query} query */
export const get = (path, query = {}, timeoutMillis = READ_TIMEOUT_MILLIS) =>
  request('GET', path + queryString(query), undefined, timeoutMillis);

/**
 * Calls the listener whenever a server-sent event stream delivers data, until it ends. EventSource cannot send the CSRF header.
 * @param {string} path @param {AbortSignal} signal @param {() => Promise<void>} listener
 */
export async function listen(path, signal, listener) {
  const response = await fetch(`${SERVER_URL}/api/v1/${path}`, {
    headers: { ...CSRF_HEADER, Accept: 'text/event-stream' },
    cache: 'no-store',
    signal,
  });
  if (!response.ok || !response.body) return;
  const reader = response.body.getReader();
  while (!(await reader.read()).done) await listener();
}
