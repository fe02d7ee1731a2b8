package io.holdfast.engine.dispatch;

import io.holdfast.api.internal.SignalAddress;
import io.holdfast.core.Command;
import io.holdfast.core.Payload;
import io.holdfast.core.Reply;
import io.holdfast.engine.Participants.Result;
import io.holdfast.engine.Participants.Trouble;

/** Performs the actions with a {@link SignalAddress}. The receiving Saga takes the place of a participant, and ignores repetitions. */
final class SignalCalls {

    private SignalCalls() {
    }

    static void send(Task task, SignalAddress to, Payload payload, Outbox outbox) {
        Command signal = new Command.SendSignal(to.gid(), to.name(),
                to.id().isEmpty() ? task.gid() + "/" + task.branchId() : to.id(), payload);
        var unused = outbox.submit(signal).whenComplete((reply, failure) -> outbox.ended(task,
                reply == null
                        ? new Result.Unknown(Trouble.UNEXPECTED_ANSWER, String.valueOf(failure))
                        : result(reply)));
    }

    private static Result result(Reply reply) {
        return switch (reply.ofTransaction()) {
            case Reply.Done done -> new Result.Success(!done.changed());
            case Reply.Refused refused -> switch (refused.code()) {
                case TOO_LATE, MODE_CONFLICT ->
                    new Result.Failure("[" + refused.code().wireName() + "] " + refused.message());
                case UNKNOWN_OUTCOME -> refused.transaction() != null && refused.transaction().state().isUndecided()
                        ? new Result.Ongoing(refused.message())
                        : new Result.Unknown(Trouble.UNEXPECTED_ANSWER, refused.message());
                // This includes an unknown gid, because the workflow may not have begun yet.
                default -> new Result.Unknown(Trouble.UNEXPECTED_ANSWER, refused.message());
            };
        };
    }
}
