package io.holdfast.client;

import io.holdfast.api.CancelledException;
import io.holdfast.api.UnavailableException;
import io.holdfast.api.UnknownOutcomeException;
import io.holdfast.client.link.Link;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The attempts of the transactions that an operation runs and waits for. One that a failure has cancelled stays cancelled, so the retry of the
 * operation needs another one. That begins only after the operation has failed with the cancel: an operation that handles it must find the same
 * outcome in each delivery. Belongs to one delivery. Thread-safe.
 */
final class NestedAttempts {

    private static final int MAX_ATTEMPTS = 1_000;

    /** By gid, the query for the outcome of each attempt that this delivery has run or found. */
    private final Map<String, Supplier<@Nullable Outcome<Void>>> awaited = new ConcurrentHashMap<>(0);
    private final Set<String> superseded = ConcurrentHashMap.newKeySet(0);

    /** The gid of the latest attempt, or of the next one if the latest is superseded. */
    String gid(Client client, String first) {
        String gid = first;
        for (int attempt = 2; attempt <= MAX_ATTEMPTS; attempt++) {
            String next = DerivedGid.ofAttempt(first, attempt);
            if (!superseded.contains(gid) && !exists(client.link(), next)) {
                break;
            }
            gid = next;
        }
        String latest = gid;
        awaited.put(latest, () -> BranchSagas.find(client.link(), latest));
        return latest;
    }

    private static boolean exists(Link link, String gid) {
        try {
            return BranchSagas.find(link, gid) != null;
        } catch (UnavailableException e) {
            throw new UnknownOutcomeException(gid, "no coordinator answers, and an earlier attempt may have been made",
                    e);
        }
    }

    boolean includes(String gid) {
        return awaited.containsKey(gid);
    }

    /** Supersedes the attempt whose cancel has caused a failure, once its reservations are released. Returns whether it has. */
    boolean supersede(Exception failure) {
        return Reasons.causes(failure, CancelledException.class).map(CancelledException::gid)
                .filter(this::isReleased).findFirst().map(superseded::add).orElse(false);
    }

    private boolean isReleased(String gid) {
        Supplier<@Nullable Outcome<Void>> outcome = awaited.get(gid);
        return outcome != null && outcome.get() instanceof Outcome.Cancelled<Void> cancelled && cancelled.done();
    }
}
