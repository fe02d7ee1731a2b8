package io.holdfast.dtm.store;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.api.ErrorCode;
import io.holdfast.core.Attributes;
import io.holdfast.core.Command;
import io.holdfast.core.Reply;
import io.holdfast.core.Transaction;
import io.holdfast.dtm.format.DtmStatus;
import io.holdfast.engine.Coordinator;
import io.holdfast.protocol.dtm.DtmIds;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * On MySQL, dtm and its barrier take gids that differ only in case or accents for one gid. After a migration from such a dtm, each new
 * transaction has its folded gid as business key, so that the core admits only one spelling. Thread-safe.
 */
public final class DtmGidCase {

    private final StoredFlag ignored = new StoredFlag("ignore-gid-case");

    public StoredFlag flag() {
        return ignored;
    }

    /** Submits a begin, and refuses another spelling of a known gid. A client's begin is also subject to the {@link DtmGidExpiry}. */
    public CompletableFuture<Reply> begin(Coordinator coordinator, Executor executor, Command.Begin begin) {
        return ignored.isSet(coordinator, executor).thenCompose(isSet -> isSet
                ? coordinator.submit(withKey(begin)).thenApply(reply -> checked(begin, reply))
                : coordinator.submit(begin))
                .thenCompose(reply -> begin.imported() == null
                        ? DtmGidExpiry.check(coordinator, reply)
                        : completedFuture(reply));
    }

    /** Finds a transaction under any spelling, so that the proxy routes all of them to one engine. */
    public CompletableFuture<Coordinator.@Nullable TransactionView> find(Coordinator coordinator, Executor executor,
            String gid) {
        return coordinator.find(gid).thenCompose(exact -> exact != null
                ? completedFuture(exact)
                : ignored.isSet(coordinator, executor).thenComposeAsync(
                        isSet -> isSet ? findByKey(coordinator, gid) : completedFuture(null),
                        executor));
    }

    private static CompletableFuture<Coordinator.@Nullable TransactionView> findByKey(Coordinator coordinator,
            String gid) {
        return coordinator.list(new Coordinator.ListQuery(List.of(), null, DtmIds.businessKey(gid), 0, 0, "", 1))
                .thenCompose(page -> page.transactions().isEmpty()
                        ? completedFuture(null)
                        : coordinator.find(page.transactions().getFirst().gid()));
    }

    private static Reply checked(Command.Begin begin, Reply reply) {
        Transaction stored = switch (reply.ofTransaction()) {
            case Reply.Done done -> done.transaction();
            case Reply.Refused refused -> refused.transaction();
        };
        if (stored == null) {
            return reply;
        }
        if (!stored.gid().equals(begin.gid())) {
            return Reply.refused(ErrorCode.INVALID,
                    "gid " + begin.gid() + " differs only in case or accents from " + stored.gid()
                            + ", with the current status '" + DtmStatus.of(stored.state())
                            + "'. Retry with that spelling",
                    null);
        }
        // A transaction that began before the flag was set has no key.
        return reply instanceof Reply.Refused refused && refused.code() == ErrorCode.BUSINESS_KEY_CONFLICT
                ? new Reply.Done(stored, false)
                : reply;
    }

    private static Command.Begin withKey(Command.Begin begin) {
        Attributes given = begin.attributes();
        return new Command.Begin(begin.gid(), begin.mode(), begin.deadlineMillis(), begin.policy(), begin.order(),
                new Attributes(given.wire(), given.traceparent(), DtmIds.businessKey(begin.gid()), given.customData(),
                        given.headers(),
                        given.waitResult(), given.labels()),
                begin.branches(), begin.lookedAt(), begin.kindTerms(), begin.imported());
    }
}
