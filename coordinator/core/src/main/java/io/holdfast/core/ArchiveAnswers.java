package io.holdfast.core;

/**
 * Answers commands about finished transactions that have left the core. A finished transaction never changes, so its
 * record in the archive is enough.
 */
public final class ArchiveAnswers {

    private ArchiveAnswers() {
    }

    /** The answer to {@code command} about a transaction that has finished. */
    public static Reply to(Command command, Transaction finished) {
        Check.that(finished.state().isFinished(), "the archive holds unfinished %s", finished.gid());
        Reply refusal = command instanceof Command.OfKind ofKind ? KindCheck.refusal(ofKind, finished) : null;
        if (refusal != null) {
            return refusal;
        }
        return switch (command) {
            case Command.Begin begin -> CallerCommands.begunBefore(finished, begin);
            case Command.Register register -> CallerCommands.tooLateToRegister(finished);
            case Command.Bind bind -> Bindings.tooLate(finished);
            case Command.Decide decide -> CallerCommands.decidedBefore(finished, decide.decision());
            case Command.Prepare prepare -> OwnerCommands.preparedBefore(finished, prepare);
            case Command.Resolve resolve -> CallerCommands.decidedBefore(finished, resolve.decision());
            case Command.RecordStep record -> CallerCommands.tooLateToRegister(finished);
            case Command.OfWorkflow ofWorkflow -> WorkflowCommands.afterDecision(ofWorkflow, finished);
            case Command.OfResources ofResources -> ResourceCommands.afterEnd(ofResources, finished);
            case Command.Operate operate -> OperatorCommands.finished(finished);
            case Command.Answered answered -> new Reply.Done(finished, false);
            case Command.AttemptFailed failed -> new Reply.Done(finished, false);
            case Command.ErrorNoted noted -> new Reply.Done(finished, false);
            case Command.WaitPlanned planned -> new Reply.Done(finished, false);
            case Command.AttentionNeeded needed -> new Reply.Done(finished, false);
            case Command.Heartbeat beat -> throw new IllegalArgumentException("a heartbeat has many transactions");
            case Command.Boot boot -> throw new IllegalArgumentException("a boot is about no transaction");
            case Command.HoldUnfinished hold -> throw new IllegalArgumentException("a hold has many transactions");
            case Command.Activate activate -> throw new IllegalArgumentException("an activation has no transaction");
            case Command.PutValue put -> throw new IllegalArgumentException("a value belongs to no transaction");
        };
    }
}
