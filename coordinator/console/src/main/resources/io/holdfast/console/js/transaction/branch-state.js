// The state of a branch, derived from its forward and backward calls.
/** @import { Branch, Transaction } from '../types.js' */
import { t } from '../i18n.js';
import { names, operationName, resultName } from '../vocabulary.js';

const phaseName = names({ action: 'Action', commit: 'Commit', rollback: 'Rollback' });
const progressName = names({ idle: 'not started', owed: 'pending', done: 'done', failed: 'rejected', abandoned: 'abandoned' });

/** The first branch of a Java message only checks the sender's commit, and its compensation does nothing. */
const COMMIT_CHECK = /^branch:holdfast-commit(?![\w.-])/;

/** @param {string} progress */
function senderStatus(progress) {
  if (progress === 'done') return t('The sender committed');
  return progress === 'failed' ? t('The sender rolled back') : t('The sender may have committed');
}

/** @param {Branch} branch */
export const currentCall = ({ forward, backward }) => backward.progress === 'idle' ? forward : backward;

/** @param {Branch} branch */
export const isPending = branch => currentCall(branch).progress === 'owed';

/** Whether a Seata branch waits for an operator. @param {Branch} branch */
export const isBlocked = branch => Boolean(branch.resource) && currentCall(branch).progress === 'failed';

/** A Saga of Seata's clients, which runs and compensates in its application. @param {{kind?: string, wire: string}} transaction */
export const isStateMachine = ({ kind, wire }) => kind === 'saga' && wire === 'seata';

/** The name of a call to a Seata client. @param {Transaction} transaction @param {string} type @param {string} operation */
export function resourceCallName(transaction, type, operation) {
  const commits = operation === 'confirm';
  switch (type) {
    case 'at': return commits || isStateMachine(transaction) ? t('Undo log cleanup') : t('AT rollback');
    case 'xa': return commits ? t('XA commit') : t('XA rollback');
    case 'saga': return commits ? t('Commit') : t('Compensation');
    default: return operationName(operation);
  }
}

/** @param {Transaction} transaction @param {Branch} branch @param {string} type */
function resourceStatus(transaction, branch, type) {
  if (!branch.forward.url && !branch.backward.url) return t('Read-only');
  if (!transaction.decision) return t('Registered');
  const { operation, progress } = transaction.decision === 'cancel' ? branch.backward : branch.forward;
  const status = progress === 'idle' && !transaction.finished ? t('waiting for its turn') : progressName(progress);
  return t('{0}: {1}', resourceCallName(transaction, type, operation), isBlocked(branch) ? t('blocked') : status);
}

/** @param {Transaction} transaction */
export const completedBranches = ({ branches, decision }) =>
  branches.filter(branch => (decision === 'cancel' ? branch.backward : branch.forward).progress === 'done').length;

/** XA transactions and two-phase messages have their own terms. @param {Transaction} transaction @param {string} operation */
export function callName({ kind }, operation) {
  if (kind === 'xa') return operation === 'confirm' ? t('XA commit') : t('XA rollback');
  return kind === 'message' && operation === 'confirm' ? t('Delivery') : operationName(operation);
}

/** A short, translated alternative to the server's description. @param {Branch} branch @param {Transaction} [transaction] */
export function branchStatus(branch, transaction) {
  if (branch.resource && transaction) return resourceStatus(transaction, branch, branch.resource.type);
  if (branch.step) return t('{0}: {1}', phaseName(branch.step.phase), resultName(branch.step.succeeded ? 'success' : 'failure'));
  const { forward } = branch;
  if (COMMIT_CHECK.test(forward.url ?? '')) return senderStatus(forward.progress);
  const { operation, progress, url } = currentCall(branch);
  if (!url && progress === 'done') return t('{0}: {1}', operationName(operation), t('None'));
  return t('{0}: {1}', operationName(operation), progressName(progress));
}
