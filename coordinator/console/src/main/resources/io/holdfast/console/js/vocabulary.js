// Display names of the API's enumerations. A value that a newer server added is shown as received.
/** @import { Message } from './i18n.js' */
import { t } from './i18n.js';
import { text, visible } from './text.js';

/** @param {Record<string, Message>} messages @returns {(value: string) => string} */
export const names = messages => value => Object.hasOwn(messages, value) ? t(messages[value]) : visible(value);

export const stateName = names({
  TRYING: 'Undecided',
  CONFIRMING: 'Confirming',
  CANCELLING: 'Cancelling',
  RUNNING: 'Running',
  COMPENSATING: 'Compensating',
  CONFIRMED: 'Confirmed',
  CANCELLED: 'Cancelled',
  SETTLED_BY_HAND: 'Settled by hand',
});

/** @param {{state: string, paused: boolean, finished: boolean, heldAfterRestore?: boolean}} transaction */
export function statusName({ state, paused, finished, heldAfterRestore }) {
  if (heldAfterRestore) return t('Held after a restore');
  return paused && !finished ? t('Paused') : stateName(state);
}

/** @type {Record<string, Message>} */
export const TYPES = { at: 'AT', tcc: 'TCC', xa: 'XA', saga: 'Saga', message: 'Message', workflow: 'Workflow' };

export const typeName = names(TYPES);

/** A Seata transaction can mix types, and has none before its first branch. @param {{types?: string[], mode: string, kind?: string, incident?: boolean}} transaction */
export function typesOf({ types, mode, kind, incident }) {
  if (incident) return t('Incident');
  return (types ?? [kind ?? mode]).map(typeName).join(' + ') || 'Seata';
}

export const operationName = names({ confirm: 'Confirm', cancel: 'Cancel', action: 'Action', compensate: 'Compensation' });

export const commandName = names({ retry: 'Retry', pause: 'Pause', resume: 'Resume', cancel: 'Cancel', settle: 'Settle by hand' });

export const roleName = names({ viewer: 'Viewer', operator: 'Operator', admin: 'Admin', service: 'Service', worker: 'Worker' });

export const resultName = names({
  success: 'Succeeded',
  failure: 'Rejected',
  ongoing: 'In progress',
  not_connected: 'Unreachable',
  timed_out: 'Timed out',
  connection_lost: 'Connection lost',
  unexpected_answer: 'Unexpected response',
  not_allowed: 'Address not allowed',
  no_body: 'Payload unavailable',
  worker_lost: 'Worker lost',
});

/** The API reports this response as the last error, although nothing failed. */
export const ONGOING = 'ongoing';

/** @param {string | undefined} lastError */
export const lastResponse = lastError => lastError === ONGOING ? resultName(ONGOING) : text(lastError);
