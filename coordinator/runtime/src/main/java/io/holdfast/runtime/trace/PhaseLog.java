package io.holdfast.runtime.trace;

import io.holdfast.api.Operation;
import io.holdfast.core.Command;
import io.holdfast.core.Reply;
import io.holdfast.core.Transaction;
import io.holdfast.engine.Participants;
import io.holdfast.engine.Participants.Call;
import io.holdfast.engine.Participants.Result;
import io.holdfast.runtime.call.ForwardingParticipants;
import io.holdfast.runtime.call.LogFields;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LoggingEventBuilder;

/** Logs every begin, decision and participant call at DEBUG. */
public final class PhaseLog {

    private static final Logger LOG = LoggerFactory.getLogger(PhaseLog.class);

    private PhaseLog() {
    }

    /** Logs the reply to a command, and returns it. */
    public static CompletableFuture<Reply> of(Command command, CompletableFuture<Reply> result) {
        if (LOG.isDebugEnabled()) {
            switch (command) {
                case Command.Begin _ -> log("begin", result);
                case Command.Prepare _ -> log("prepare", result);
                case Command.Decide _,Command.Resolve _,Command.Conclude _ -> log("decide", result);
                default -> {
                }
            }
        }
        return result;
    }

    private static void log(String phase, CompletableFuture<Reply> result) {
        var unused = result.thenAccept(reply -> {
            if (reply instanceof Reply.Done done) {
                LogFields.about(done.transaction(), LOG.atDebug()).addKeyValue("phase", phase)
                        .addKeyValue("state", done.transaction().state()).log("accepted a request");
            }
        });
    }

    static Participants around(Participants participants) {
        return LOG.isDebugEnabled() ? new Calls(participants) : participants;
    }

    static void relaying(Call call) {
        if (LOG.isDebugEnabled()) {
            line(call, Operation.TRY.wireName()).log("relaying a Try");
        }
    }

    private static LoggingEventBuilder line(Call call, String phase) {
        return LogFields.about(call, LOG.atDebug()).addKeyValue("phase", phase).addKeyValue("branchId",
                call.branchId());
    }

    private static final class Calls extends ForwardingParticipants {

        Calls(Participants next) {
            super(next);
        }

        @Override
        public void call(Call call, Consumer<Result> whenDone) {
            next.call(call, logging(call, whenDone));
        }

        @Override
        public void callFor(Transaction transaction, Call call, Consumer<Result> whenDone) {
            next.callFor(transaction, call, logging(call, whenDone));
        }

        /** Omits the participant's response, which can contain business data. */
        private static Consumer<Result> logging(Call call, Consumer<Result> whenDone) {
            return whenDone.andThen(result -> line(call, TracedParticipants.phase(call))
                    .addKeyValue("result", name(result)).log("a participant call ended"));
        }

        private static String name(Result result) {
            return switch (result) {
                case Result.Success _ -> "success";
                case Result.Failure _ -> "failure";
                case Result.Ongoing _ -> "ongoing";
                case Result.Unknown unknown -> unknown.trouble().name().toLowerCase(Locale.ROOT);
                case Result.HandedBack _ -> "not_sent";
            };
        }
    }
}
