package io.holdfast.core;

import io.holdfast.api.Decision;
import io.holdfast.api.ErrorCode;
import io.holdfast.api.State;

/** The commands of the owner of a prepared transaction. {@link KindCheck} has accepted them. */
final class OwnerCommands {

    private final TransactionTable ledger;

    OwnerCommands(TransactionTable ledger) {
        this.ledger = ledger;
    }

    Reply prepare(Command.Prepare prepare, int activeVersion) {
        if (activeVersion < prepare.neededVersion()) {
            return Command.Prepare.unsupported();
        }
        Live live = ledger.live(prepare.gid());
        if (live == null) {
            return Reply.notFound(prepare.gid());
        }
        if (live.now.state() != State.TRYING || live.now.isPrepared()) {
            return preparedBefore(live.now, prepare);
        }
        if (prepare.callback().url().isEmpty()) {
            return Reply.refused(ErrorCode.INVALID, "a prepared TCC needs a callback address", live.now);
        }
        Reply unknown = CallerCommands.unknownBranch(live.now, prepare.tryResults());
        if (unknown != null) {
            return unknown;
        }
        Draft draft = ledger.draft(live);
        String gap = CallerCommands.gap(draft, prepare.givenUp(), prepare.tryResults());
        if (!gap.isEmpty()) {
            return Reply.refused(ErrorCode.WRONG_STATE, gap, live.now);
        }
        CallerCommands.keepTryResults(ledger, draft, prepare.tryResults());
        draft.terms = draft.terms.with(new KindTerms.PreparedTcc(prepare.callback())).withoutDeadline();
        draft.progress();
        ledger.commit(live, draft);
        return new Reply.Done(live.now, true);
    }

    /** The reply for a transaction that is already prepared or decided. A success allows the owner to commit. */
    static Reply preparedBefore(Transaction transaction, Command.Prepare prepare) {
        boolean isRepetition = prepare.callback().equals(transaction.callback());
        return isRepetition && (transaction.isPrepared() || transaction.state().decision() == Decision.CONFIRM)
                ? new Reply.Done(transaction, false)
                : Reply.refused(ErrorCode.WRONG_STATE,
                        "the transaction is already decided, or prepared by another owner", transaction);
    }

    Reply resolve(Command.Resolve resolve) {
        Live live = ledger.live(resolve.gid());
        if (live == null) {
            return Reply.notFound(resolve.gid());
        }
        if (!live.now.isPrepared()) {
            return CallerCommands.decidedBefore(live.now, resolve.decision());
        }
        Reply refusal = WorkflowSteps.contradiction(resolve, live.now);
        if (refusal != null) {
            return refusal;
        }
        Draft draft = ledger.draft(live);
        if (resolve.decision() == Decision.CONFIRM) {
            confirm(draft, resolve);
        } else {
            CallerCommands.cancel(draft, resolve.reason());
        }
        ledger.commit(live, draft);
        return new Reply.Done(live.now, true);
    }

    private static void confirm(Draft draft, Command.Resolve resolve) {
        TransactionSpec terms = draft.terms.with(resolve.calls());
        if (terms.kindTerms() instanceof KindTerms.Message message && resolve.delayMillis() > 0) {
            terms = terms.with(message.dueAt(terms.createdWallMillis() + resolve.delayMillis()));
        } else if (terms.kindTerms() instanceof KindTerms.Workflow workflow) {
            terms = terms.with(new KindTerms.Workflow(workflow.callback(), resolve.result(), workflow.resumed()));
        }
        draft.terms = terms;
        draft.apply(Event.CONFIRM_DECIDED, "");
    }
}
