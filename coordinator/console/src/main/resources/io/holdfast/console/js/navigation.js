// The pages of the console.
/** @import { Message } from './i18n.js' */
/** @import { OpenPage } from './types.js' */
import { lead } from './components.js';
import { t } from './i18n.js';
import * as audit from './pages/audit.js';
import * as cluster from './pages/cluster.js';
import * as health from './pages/health.js';
import * as locks from './pages/locks.js';
import * as migration from './pages/migration.js';
import * as overview from './pages/overview.js';
import * as participants from './pages/participants.js';
import * as signin from './pages/signin.js';
import * as tenants from './pages/tenants.js';
import * as topics from './pages/topics.js';
import * as transaction from './pages/transaction.js';
import * as transactions from './pages/transactions.js';
import { seesWholeServer, session } from './session.js';

/**
 * @typedef {object} Destination
 * @property {string} name the first segment of the route
 * @property {Message} label
 * @property {OpenPage} open
 * @property {string} [key] the shortcut of a page that is in the navigation bar
 * @property {boolean} [serverWide] whether a tenant's token is denied access
 */

/** @type {Destination[]} */
const DESTINATIONS = [
  { name: '', label: 'Overview', key: 'o', open: overview.open },
  { name: 'transactions', label: 'Transactions', key: 't', open: transactions.open },
  { name: 't', label: 'Transactions', open: transaction.open },
  { name: 'participants', label: 'Participants', key: 'p', open: participants.open },
  { name: 'locks', label: 'Locks', key: 'l', open: locks.open, serverWide: true },
  { name: 'topics', label: 'Topics', key: 's', open: topics.open },
  { name: 'tenants', label: 'Tenants', key: 'n', open: tenants.open },
  { name: 'cluster', label: 'Cluster', key: 'c', open: cluster.open, serverWide: true },
  { name: 'migration', label: 'Migration', key: 'm', open: migration.open, serverWide: true },
  { name: 'health', label: 'Health', key: 'h', open: health.open, serverWide: true },
  { name: 'audit', label: 'Audit', key: 'a', open: audit.open },
  { name: 'signin', label: 'Session', open: signin.open },
];

/** @param {Destination} destination */
const isAllowed = ({ serverWide }) => !serverWide || seesWholeServer();

export const menu = () => DESTINATIONS.filter(destination => destination.key && isAllowed(destination));

/** @param {Message} label @returns {Destination} */
const messagePage = label => ({ name: '', label, open: () => ({ view: () => lead(t(label)) }) });

/** Without a session every route shows the sign-in form, and the requested page follows. @param {string} name */
export function destinationOf(name) {
  const found = DESTINATIONS.find(destination => destination.name === (session() ? name : 'signin'));
  if (!found) return messagePage('Page not found');
  return isAllowed(found) ? found : messagePage('This page requires a token without a tenant.');
}
