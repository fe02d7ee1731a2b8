// The signed-in user. The server enforces roles; the console only hides what the server would refuse.
/** @import { Session } from './types.js' */

const ROLES = ['viewer', 'operator', 'admin'];

/** Null when signed out, and undefined until the server has responded. @type {Session | null | undefined} */
let current;

export const session = () => current;

/** @param {Session | null} value */
export function setSession(value) {
  current = value;
  dispatchEvent(new Event('sessionchange'));
}

/** @param {'viewer' | 'operator' | 'admin'} role */
export const hasRole = role => ROLES.indexOf(current?.role ?? '') >= ROLES.indexOf(role);

export const seesWholeServer = () => !current?.tenant;

export const requiresToken = () => current?.authentication !== 'none';

/** The name for the audit trail. */
export const actor = () => current?.actor ?? 'console';
