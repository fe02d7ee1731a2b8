// The state of a branch, derived from its forward and backward calls.
/** @import { Branch, Transaction } from '../types.js' */
import { t } from '../i18n.js';
import { names, operationName, resultName } from '../vocabulary.js';

const progressName = names({ idle: 'not started', owed: 'pending', done: 'done', failed: 'rejected', abandoned: 'abandoned' });

/** @param {Branch} branch */
export const currentCall = ({ forward, backward }) => backward.progress === 'idle' ? forward : backward;

/** @param {Branch} branch */
export const isPending = branch => currentCall(branch).progress === 'owed';

/** @param {Transaction} transaction */
export const completedBranches = ({ branches, decision }) =>
  branches.filter(branch => (decision === 'cancel' ? branch.backward : branch.forward).progress === 'done').length;

/** A short, translated alternative to the server's description. @param {Branch} branch */
export function branchStatus(branch) {
  if (branch.step) return `${branch.step.phase}: ${resultName(branch.step.succeeded ? 'success' : 'failure')}`;
  const { operation, progress } = currentCall(branch);
  return t('{0}: {1}', operationName(operation), progressName(progress));
}
