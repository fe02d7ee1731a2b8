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

/** @param {Transaction} transaction */
export const completedBranches = ({ branches, decision }) =>
  branches.filter(branch => (decision === 'cancel' ? branch.backward : branch.forward).progress === 'done').length;

/** XA transactions and two-phase messages have their own terms. @param {Transaction} transaction @param {string} operation */
export function callName({ kind }, operation) {
  if (kind === 'xa') return operation === 'confirm' ? t('XA commit') : t('XA rollback');
  return kind === 'message' && operation === 'confirm' ? t('Delivery') : operationName(operation);
}

/** A short, translated alternative to the server's description. @param {Branch} branch */
export function branchStatus(branch) {
  if (branch.step) return t('{0}: {1}', phaseName(branch.step.phase), resultName(branch.step.succeeded ? 'success' : 'failure'));
  const { forward } = branch;
  if (COMMIT_CHECK.test(forward.url ?? '')) return senderStatus(forward.progress);
  const { operation, progress, url } = currentCall(branch);
  if (!url && progress === 'done') return t('{0}: {1}', operationName(operation), t('None'));
  return t('{0}: {1}', operationName(operation), progressName(progress));
}
