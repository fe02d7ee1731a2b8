package io.holdfast.dtm.store;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.api.ErrorCode;
import io.holdfast.api.Ids;
import io.holdfast.core.Command;
import io.holdfast.core.Reply;
import io.holdfast.core.StoredValue;
import io.holdfast.core.Transaction;
import io.holdfast.engine.Coordinator;
import io.holdfast.ingress.http.Endpoints;
import io.holdfast.protocol.Answers;
import io.holdfast.protocol.dtm.DtmBody;
import io.holdfast.protocol.dtm.DtmNamespaces;
import io.holdfast.protocol.dtm.DtmProblem;
import java.util.concurrent.CompletableFuture;

/**
 * dtm on Redis or BoltDB deletes finished transactions, after which a gid starts new work. After a migration from such a dtm, a late
 * request is ambiguous: the earlier outcome would be wrong for new work, and another run would be wrong for a retry. It gets an error.
 */
public final class DtmGidExpiry {

    /** Has the expiry of each migrated dtm, in seconds. The shortest applies. */
    private static final String NAMESPACE = DtmNamespaces.GID_EXPIRY;
    private static final int MAX_SOURCES = 1_000;
    private static final int MAX_SOURCE_CHARS = 128;
    private static final String ESTIMATE_PREFIX = "~";

    /** @param isEstimate whether this is a lower bound, which replaces only a smaller estimate */
    private record Expiry(long seconds, boolean isEstimate) {

        static Expiry of(StoredValue stored) {
            boolean isEstimate = stored.value().startsWith(ESTIMATE_PREFIX);
            return new Expiry(Long.parseLong(stored.value().substring(isEstimate ? 1 : 0)), isEstimate);
        }

        boolean replaces(Expiry stored) {
            return isEstimate ? stored.isEstimate && seconds > stored.seconds : !equals(stored);
        }

        String encoded() {
            return (isEstimate ? ESTIMATE_PREFIX : "") + seconds;
        }
    }

    private DtmGidExpiry() {
    }

    /** Replaces the reply to a begin with a refusal if it found a transaction that a migrated dtm may have forgotten by now. */
    public static CompletableFuture<Reply> check(Coordinator coordinator, Reply reply) {
        Transaction earlier = switch (reply.ofTransaction()) {
            case Reply.Done done -> done.changed() ? null : done.transaction();
            case Reply.Refused refused -> refused.transaction();
        };
        if (earlier == null || !earlier.state().isFinished()) {
            return completedFuture(reply);
        }
        long ageSeconds = (System.currentTimeMillis() - DtmStored.endedMillis(earlier)) / 1_000;
        // Clients take the words "current status" for the outcome of their own request.
        return coordinator.values(NAMESPACE, "", MAX_SOURCES).thenApply(sources -> sources.stream()
                .filter(source -> ageSeconds >= Expiry.of(source).seconds()).findFirst()
                .<Reply>map(source -> Reply.refused(ErrorCode.INVALID,
                        "gid " + earlier.gid() + " was used " + ageSeconds
                                + " s ago, and the gid expiry of " + source.key() + " is " + Expiry.of(source).seconds()
                                + " s. Nothing was run. Use a new gid for new work, or query for the earlier outcome",
                        null))
                .orElse(reply));
    }

    /** Stores the expiry of one source, and responds with the value that applies to it. */
    public static CompletableFuture<ObjectNode> store(Endpoints.Request request) throws DtmProblem {
        DtmBody body = DtmBody.parse(request.body());
        String source = body.text("source", MAX_SOURCE_CHARS);
        if (!Ids.problem(source).isEmpty()) {
            throw DtmProblem.field("source", '"' + source + '"',
                    "a name without control characters and surrounding spaces");
        }
        long seconds = body.count("seconds", Integer.MAX_VALUE);
        if (seconds == 0) {
            throw DtmProblem.field("seconds", "0 or a missing value", "1 to " + Integer.MAX_VALUE);
        }
        return store(request.coordinator(), source, new Expiry(seconds, body.flag("estimate"))).thenApply(
                stored -> Answers.object().put("seconds", stored.seconds()).put("estimate", stored.isEstimate()));
    }

    private static CompletableFuture<Expiry> store(Coordinator coordinator, String source, Expiry expiry) {
        return coordinator.values(NAMESPACE, "", MAX_SOURCES).thenComposeAsync(all -> {
            StoredValue stored = all.stream().filter(one -> one.key().equals(source)).findFirst().orElse(null);
            if (stored != null && !expiry.replaces(Expiry.of(stored))) {
                return completedFuture(Expiry.of(stored));
            }
            if (stored == null && all.size() == MAX_SOURCES) {
                return CompletableFuture.failedFuture(
                        DtmProblem.field("source", source, "one of the " + MAX_SOURCES + " stored sources"));
            }
            // The next read tells whether this write or a concurrent one took effect.
            return coordinator
                    .submit(new Command.PutValue(NAMESPACE, source, expiry.encoded(),
                            stored == null ? 0 : stored.version()))
                    .thenComposeAsync(reply -> reply instanceof Reply.Refused refused
                            ? CompletableFuture.failedFuture(new DtmProblem(refused.code(), refused.message(), null))
                            : store(coordinator, source, expiry));
        });
    }
}
