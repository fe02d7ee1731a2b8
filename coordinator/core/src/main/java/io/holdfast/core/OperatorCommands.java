package io.holdfast.core;

import io.holdfast.api.ErrorCode;

/** Commands of operators. None of them changes a decision (guarantee G2). */
final class OperatorCommands {

    /** Maximum lines of one audit trail. Beyond it an operator may only resume a paused transaction, cancel or settle it. */
    static final int MAX_AUDIT_LINES = 1_000;

    private final TransactionTable ledger;

    OperatorCommands(TransactionTable ledger) {
        this.ledger = ledger;
    }

    Reply operate(Command.Operate order, int activeVersion) {
        if (order.neededVersion() > activeVersion) {
            return Reply.refused(ErrorCode.UNSUPPORTED, "the active rules do not support this command", null);
        }
        Live live = ledger.live(order.gid());
        if (live == null) {
            return Reply.notFound(order.gid());
        }
        if (live.now.state().isFinished()) {
            return finished(live.now);
        }
        if (order.reason().isBlank() && order.action() == Command.OperatorAction.SETTLE) {
            return Reply.refused(ErrorCode.INVALID, "settling by hand needs a reason", live.now);
        }
        boolean cancels = order.action() == Command.OperatorAction.CANCEL;
        if (cancels && !live.now.isCancellable()) {
            return Reply.refused(ErrorCode.WRONG_STATE, live.now.state().isUndecided() && !live.now.hasSucceeded()
                    ? "it cannot be cancelled, because its owner may already have committed"
                    : "it is already decided: state " + live.now.state(), live.now);
        }
        if (live.now.audit().size() >= MAX_AUDIT_LINES && !cancels && order.action() != Command.OperatorAction.SETTLE
                && !(order.action() == Command.OperatorAction.RESUME && live.now.isPaused())) {
            return Reply.refused(ErrorCode.TOO_LARGE, "its audit trail has " + MAX_AUDIT_LINES + " lines", live.now);
        }
        Draft draft = ledger.draft(live);
        draft.audit(order.action(), Text.clip(order.actor()), Text.clip(order.reason()));
        switch (order.action()) {
            case RETRY -> {
                ledger.changes.nudge(order.gid());
                ResourceProtocol.unblock(draft, live);
            }
            case PAUSE ->
                draft.pause(
                        order.reason().isBlank() ? Text.clip("paused by " + order.actor()) : Text.clip(order.reason()));
            case RESUME -> {
                if (live.now.isHeld()) {
                    WorkflowCommands.verifyWaits(live.now, draft);
                }
                draft.resume();
            }
            case CANCEL -> CallerCommands.cancel(draft,
                    order.reason().isBlank() ? "cancelled by " + order.actor() : order.reason());
            case SETTLE -> draft.apply(Event.SETTLED, Text.clip(order.reason()));
        }
        ledger.commit(live, draft);
        return new Reply.Done(live.now, true);
    }

    static Reply finished(Transaction transaction) {
        return Reply.refused(ErrorCode.WRONG_STATE, "the transaction is finished: state " + transaction.state(),
                transaction);
    }
}
