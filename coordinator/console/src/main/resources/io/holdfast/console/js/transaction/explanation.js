// Why a transaction waits and what happens next. English uses the server's sentences, which match the command line. Other languages
// compose them from the structured fields, and fall back to English for a reason that a newer server added.
/** @import { Branch, Schemas, Transaction } from '../types.js' */
import { millisSince } from '../clock.js';
import { countdown, duration } from '../format.js';
import { language, rich, t } from '../i18n.js';
import { serverText, text } from '../text.js';
import { callName, currentCall, isPending, isStateMachine, resourceCallName } from './branch-state.js';
import { awaitedEvent } from './waits.js';

/** @typedef {Branch | Schemas['CallbackView']} Call */

/** @param {unknown} subject @param {Call} call */
function callProgress(subject, { callStatus = 'not_called', attempts, lastError }) {
  switch (callStatus) {
    case 'no_slot':
      return rich('{0} is waiting for a free slot: workers are busy or disconnected, or the server is paused.', subject);
    case 'breaker_open': return rich('{0} has not started, because the circuit breaker is open: {1}.', subject, text(lastError));
    case 'not_called': return rich('{0} has not started.', subject);
    case 'response': return rich('{0} is waiting for the response.', subject);
    case 'ongoing': return rich('{0} is ongoing; the participant asked to be called again.', subject);
    case 'failing': return rich('{0} has not succeeded after {1} attempts. Last error: {2}.', subject, attempts, text(lastError));
    default: return undefined;
  }
}

/** @param {Transaction} transaction @param {Branch} branch @param {Schemas['ResourceView']} resource */
function resourceCause(transaction, branch, { type, id }) {
  const name = resourceCallName(transaction, type, currentCall(branch).operation);
  const subject = rich('The call "{0}" of branch {1} at {2}', name, text(branch.branchId), text(id));
  if (transaction.blocked) {
    return transaction.state === 'CONFIRMING'
      ? rich('{0} is blocked, because its writes may be lost. Retry if it is still prepared; otherwise apply them and settle.', subject)
      : rich('{0} is blocked by a write outside the transaction. Repair the rows, delete the undo log and retry.', subject);
  }
  return branch.callStatus === 'ongoing'
    ? rich('{0} is repeated, because the database does not show the XA branch to this client yet.', subject)
    : callProgress(subject, branch);
}

/** @param {Transaction} transaction */
function branchCause(transaction) {
  const branch = transaction.branches.find(({ branchId }) => branchId === transaction.waitBranchId);
  if (!branch) return undefined;
  if (branch.resource) return resourceCause(transaction, branch, branch.resource);
  const { operation, url } = currentCall(branch);
  // The transaction's target may belong to another pending branch.
  const address = transaction.target && url?.includes(transaction.target) ? transaction.target : url;
  const subject = rich('The call "{0}" of branch {1} at {2}', callName(transaction, operation), text(branch.branchId), text(address));
  const progress = transaction.kind === 'xa' && branch.callStatus === 'ongoing'
    ? rich('{0} has responded and is repeated, because an XA branch needs two acknowledgements.', subject)
    : callProgress(subject, branch);
  const others = transaction.branches.filter(isPending).length - 1;
  return progress && [progress, others > 0 ? t('Other waiting branches: {0}.', others) : ''];
}

/** @param {Transaction} transaction */
function awaitedDecision({ kind, wire }) {
  if (isStateMachine({ kind, wire })) return t('The application has not reported the end of its state machine.');
  if (kind === 'message') return t('The sender has neither submitted nor aborted the message.');
  return kind === 'workflow' ? t('The client has not finished the workflow.') : t('The caller has not decided yet.');
}

/** @param {Transaction} transaction */
function cause(transaction) {
  const { callback, target, heartbeatAgoMillis } = transaction;
  const repair = t('An operator must correct the data and settle the workflow.');
  switch (transaction.waitReason) {
    case 'paused': return rich('An operator paused the transaction: {0}.', text(transaction.pausedReason));
    case 'undecided': return [
      awaitedDecision(transaction),
      heartbeatAgoMillis === undefined ? '' : t('The last heartbeat arrived {0} ago.', duration(heartbeatAgoMillis)),
    ];
    case 'prepared': return [
      awaitedDecision(transaction),
      callback?.url ? callProgress(rich('The callback at {0}', text(target)), callback) : t('There is no callback address.'),
    ];
    case 'conflicting_runs': return [t('Concurrent runs recorded both a commit and a rollback.'), repair];
    case 'failed_xa_committed': return [t('The client committed an XA step that had failed.'), repair];
    case 'rejected_message':
      return t('A receiver rejected the message after its sender committed. An operator must correct the data and settle it.');
    case 'recording': return t("The server is recording a participant's response.");
    case 'suspended': return transaction.waits?.map(wait => rich('The workflow is waiting as planned: {0}.', awaitedEvent(wait)));
    case 'delayed': return t('The message is delayed and not due yet.');
    case 'blocked':
    case 'call': return branchCause(transaction);
    case 'finished': return t('The transaction is finished.');
    default: return undefined;
  }
}

/** @param {Call[]} calls */
function nextCall(calls) {
  if (calls.some(call => call.inFlight)) return t('A call is in progress.');
  if (calls.some(call => call.callStatus === 'no_slot')) return t('The call starts when a slot is free.');
  if (calls.length && calls.every(call => call.callStatus === 'breaker_open')) {
    return t('The call starts when the participant is reachable.');
  }
  const [earliest] = calls.flatMap(call => call.nextAttemptAt ?? []).sort();
  const millis = earliest ? -millisSince(earliest) : 0;
  return millis < 1000 ? t('The next call is due.') : t('The next call starts {0}.', countdown(earliest));
}

/** @param {Transaction} transaction @param {Schemas['CallbackView']} callback */
function preparedOutlook({ kind, wire, paused }, callback) {
  if (isStateMachine({ kind, wire }) && !paused) {
    return [nextCall([callback]), t('The application is asked to continue or compensate the state machine until it has ended.')];
  }
  if (kind === 'workflow' && !callback.url) return t('The workflow waits until its client runs it again.');
  if (paused && kind === 'workflow') return t('The client can still call participants and finish the workflow.');
  if (paused) return t('The caller can still decide; there is no deadline.');
  if (!callback.url) return t('Unless the sender aborts it, the message is submitted when its timeout expires.');
  return [nextCall([callback]), t('The callback is retried until the outcome is known; there is no deadline.')];
}

/** @param {Transaction} transaction */
function outlook(transaction) {
  const { state, paused, callback, deadlineInMillis, policy: { retryCapMillis, retryLimit } } = transaction;
  const deadline = deadlineInMillis !== undefined && duration(deadlineInMillis);
  if (state === 'TRYING') {
    if (callback) return preparedOutlook(transaction, callback);
    return deadline
      ? t('If the caller does not decide within {0}, the coordinator decides to cancel.', deadline)
      : t('The transaction waits for the caller indefinitely.');
  }
  if (transaction.blocked) {
    return [t('A blocked branch is not retried automatically.'), state === 'CANCELLING' ? t('Its rows stay locked.') : ''];
  }
  if (transaction.rejectedMessage) return t('The message is not delivered again, and stays open until an operator settles it.');
  const isSuspended = transaction.waitReason === 'suspended';
  const retries = paused || isSuspended ? '' : [
    nextCall(transaction.branches.filter(isPending)),
    t('Failed calls are retried with a backoff of at most {0}.', duration(retryCapMillis)),
  ];
  if (state !== 'RUNNING') return [retries, t('The decision is final.')];
  return [
    isSuspended ? t('The workflow continues when its wait ends, and no participant is called until then.') : retries,
    retryLimit && !paused ? t('After {0} failed attempts, the Saga compensates.', retryLimit + 1) : '',
    deadline ? t('In {0}, the deadline expires and the Saga compensates.', deadline) : '',
  ];
}

/** @param {Transaction} transaction */
export const whyWaiting = transaction => (language() !== 'en' && cause(transaction)) || serverText(transaction.whyStuck);

/** @param {Transaction} transaction an unfinished one */
export const withoutIntervention = transaction => language() === 'en' || !cause(transaction)
  ? serverText(transaction.ifNothingIsDone)
  : [transaction.paused ? t('The coordinator makes no calls until the transaction is resumed.') : '', outlook(transaction)];
