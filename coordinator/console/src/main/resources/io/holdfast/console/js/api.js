// The endpoints that the console uses. All belong to the public REST API.
/** @import { Attempts, Filter, Get, Overview, Query, Schemas, Session, Transaction } from './types.js' */
import { get, request } from './http.js';
import { queryString } from './routes.js';

/** @type {Schemas['State'][]} */
export const UNFINISHED = ['TRYING', 'CONFIRMING', 'CANCELLING', 'RUNNING', 'COMPENSATING'];

/** Every page polls the overview, so this determines how soon a frozen server is reported. */
const OVERVIEW_TIMEOUT_MILLIS = 4000;

/** Browsers and proxies rewrite slashes and dots in paths, so unusual ids go into the query. @param {string} id */
const placeId = id => /^\w[\w:-]*$/.test(id) ? [id, undefined] : ['~', id];

/** @param {string} id @param {Query} query */
export function transactionPath(id, suffix = '', query = {}) {
  const [segment, gid] = placeId(id);
  return `transactions/${segment}${suffix}${queryString({ ...query, gid })}`;
}

/** @param {string} gid @param {string} id @param {string} part @param {Query} query */
function branchPath(gid, id, part, query = {}) {
  const [segment, branchId] = placeId(id);
  return transactionPath(gid, `/branches/${segment}/${part}`, { ...query, branchId });
}

/** @type {(query: Query) => Promise<Schemas['TransactionPage']>} */
export const transactions = query => get('transactions', query);

/** Lists what a batch command with the same filter selects. @param {Filter} filter @param {Query} query */
export const unfinishedTransactions = ({ states = UNFINISHED, ...criteria }, query) =>
  transactions({ state: states, ...criteria, ...query });

/** @type {(gid: string) => Promise<Transaction>} */
export const transaction = gid => get(transactionPath(gid));

/** @type {(gid: string) => Promise<Attempts>} */
export const attempts = gid => get(transactionPath(gid, '/attempts'));

/**
 * @param {string} gid @param {string} branchId @param {'payload' | 'tryResult'} part
 * @returns {Promise<Get<'/api/v1/transactions/{gid}/branches/{branchId}/payload'>>}
 */
export const payload = (gid, branchId, part) => get(branchPath(gid, branchId, part));

/** @type {(gid: string, branchId: string, after?: number) => Promise<Get<'/api/v1/transactions/{gid}/branches/{branchId}/steps'>>} */
export const steps = (gid, branchId, after) => get(branchPath(gid, branchId, 'steps', { after }));

/** @type {(gid: string, action: Schemas['OperatorAction'], body: Schemas['OperatorRequest']) => Promise<unknown>} */
export const command = (gid, action, body) => request('POST', transactionPath(gid, `/operator/${action}`), body);

/**
 * @param {Schemas['OperatorAction']} action
 * @param {Omit<Schemas['OperatorBatchRequest'], 'filter'> & ({filter: Filter} | {gids: string[]})} body
 * @returns {Promise<Schemas['OperatorBatchReply']>}
 */
export const batchCommand = (action, body) => request('POST', `operator/${action}`, body);

/** @type {() => Promise<Overview>} */
export const overview = () => get('overview', {}, OVERVIEW_TIMEOUT_MILLIS);

/** @type {() => Promise<Get<'/api/v1/participants'>>} */
export const participants = () => get('participants');

/** @type {() => Promise<Get<'/api/v1/branches'>>} */
export const branches = () => get('branches');

/** @type {() => Promise<Get<'/api/v1/statistics'>>} */
export const statistics = () => get('statistics');

/** @type {() => Promise<Get<'/api/v1/nodes'>>} */
export const nodes = () => get('nodes');

/** @type {() => Promise<Get<'/api/v1/workers'>>} */
export const workers = () => get('workers');

/** @type {(query: Query) => Promise<Get<'/api/v1/topics'>>} */
export const topics = query => get('topics', query);

/** @type {(query: Query) => Promise<Get<'/api/v1/locks'>>} */
export const locks = query => get('locks', query);

/** @type {() => Promise<Get<'/api/v1/tenants'>>} */
export const tenants = () => get('tenants');

/** @type {() => Promise<Get<'/api/v1/health-report'>>} */
export const healthReport = () => get('health-report');

/** @type {(query: Query) => Promise<Get<'/api/v1/audit'>>} */
export const audit = query => get('audit', query);

/** @type {() => Promise<Session>} */
export const session = () => get('session');

/** @type {(actor: string, token: string) => Promise<Session>} */
export const signIn = (actor, token) => request('POST', 'session', { actor, token });

/** @type {() => Promise<unknown>} */
export const signOut = () => request('DELETE', 'session');
