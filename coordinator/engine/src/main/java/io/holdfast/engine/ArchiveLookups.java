package io.holdfast.engine;

import io.holdfast.api.ErrorCode;
import io.holdfast.core.ArchiveAnswers;
import io.holdfast.core.Command;
import io.holdfast.core.Finished;
import io.holdfast.core.Reply;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Answers commands about finished transactions that have left the core, from the archive. Thread-safe. */
final class ArchiveLookups {

    private final StoreAgent store;
    private final LogAgent logAgent;

    ArchiveLookups(StoreAgent store, LogAgent logAgent) {
        this.store = store;
        this.logAgent = logAgent;
    }

    /**
     * Submits a begin if the archive does not hold its transaction, with the entry up to which the archive was
     * searched.
     */
    void begin(Command.Begin begin, CompletableFuture<Reply> reply) {
        if (store.hasTooManyQuestions()) {
            reply.complete(new Reply.Refused(ErrorCode.OVERLOADED,
                    "too many look-ups of ids in the archive are waiting: retry later", null));
            return;
        }
        // Read before the search: the store has received every transaction that finished up to this entry.
        long lookedAt = logAgent.appliedSequence();
        var unused = store.find(begin.gid(), begin.attributes().businessKey()).whenComplete((found, error) -> {
            if (error != null) {
                reply.completeExceptionally(error);
            } else if (found != null) {
                reply.complete(ArchiveAnswers.to(begin, found.transaction()));
            } else {
                logAgent.submit(begin.withLookedAt(lookedAt), reply);
            }
        });
    }

    /**
     * Answers for a transaction that the core does not know; {@code otherwise} is the reply if the archive has none
     * either.
     */
    void unknown(Command command, Reply otherwise, CompletableFuture<Reply> reply) {
        Futures.<@Nullable Finished, Reply>relay(store.find(gidOf(command)), reply,
                found -> found == null ? otherwise : ArchiveAnswers.to(command, found.transaction()));
    }

    private static String gidOf(Command command) {
        return switch (command) {
            case Command.Begin begin -> begin.gid();
            case Command.OfKind ofKind -> ofKind.gid();
            case Command.Answered answered -> answered.gid();
            case Command.AttemptFailed failed -> failed.gid();
            case Command.ErrorNoted noted -> noted.gid();
            case Command.WaitPlanned planned -> planned.gid();
            case Command.AttentionNeeded needed -> needed.gid();
            case Command.Operate operate -> operate.gid();
            case Command.Heartbeat beat -> throw new IllegalArgumentException("a heartbeat has many transactions");
            case Command.Boot boot -> throw new IllegalArgumentException("a boot is about no transaction");
            case Command.HoldUnfinished hold -> throw new IllegalArgumentException("a hold has many transactions");
            case Command.Activate activate -> throw new IllegalArgumentException("an activation has no transaction");
            case Command.PutValue put -> throw new IllegalArgumentException("a value belongs to no transaction");
        };
    }
}
