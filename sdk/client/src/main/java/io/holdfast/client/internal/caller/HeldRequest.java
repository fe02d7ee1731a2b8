package io.holdfast.client.internal.caller;

import io.holdfast.client.internal.link.NewBranch;
import io.holdfast.client.internal.link.Registration;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A request that continues a held transaction. It registers a branch without calls before its first one, and records it as tried after its
 * last. So no other request can confirm a part of it, and a repetition can tell whether it was the one that confirmed. Thread-safe.
 */
final class HeldRequest {

    private final String prefix;
    private final NewBranch marker;
    private final AtomicBoolean isRegistered = new AtomicBoolean();

    private HeldRequest(String prefix, String name) {
        this(prefix, new NewBranch(prefix + "by-" + name, "", new byte[0], List.of()));
    }

    private HeldRequest(String prefix, NewBranch marker) {
        this.prefix = prefix;
        this.marker = marker;
    }

    /** Decides by its database commit. A second one conflicts with its marker, because a rollback may have removed the Trys of the first. */
    static HeldRequest committing() {
        return new HeldRequest("held-commit.", new NewBranch("held-commit.by-request", "",
                ("\"" + UUID.randomUUID() + "\"").getBytes(StandardCharsets.UTF_8), List.of()));
    }

    /** It happens once, so a repetition has the same branch ids. */
    static HeldRequest deciding(String fingerprint) {
        return new HeldRequest("held.", fingerprint);
    }

    /** Each one adds new branches. */
    static HeldRequest adding() {
        return new HeldRequest("held-" + Long.toHexString(UUID.randomUUID().getLeastSignificantBits()) + ".",
                "request");
    }

    /** Begins the ids of its branches. */
    String prefix() {
        return prefix;
    }

    NewBranch marker() {
        return marker;
    }

    /** The marker, at the first call only. */
    List<NewBranch> start() {
        return isRegistered.compareAndSet(false, true) ? List.of(marker) : List.of();
    }

    /** What to record after the last call. */
    List<Registration.Tried> completion() {
        return isRegistered.get() ? List.of(new Registration.Tried(marker.branchId(), null)) : List.of();
    }
}
