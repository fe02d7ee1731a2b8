package io.holdfast.client.internal.link;

import io.holdfast.api.internal.ContextKeys;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** The tenant and the keys of a client's token. Thread-safe; the methods may block until the coordinator has responded once. */
public interface Identity {

    /** For a coordinator without access control. */
    Identity UNRESTRICTED = new Identity() {
    };

    /** Null if the token has no tenant, or the coordinator has never responded. It rejects a gid that lacks a required prefix. */
    default @Nullable String tenant(Duration limit) {
        return null;
    }

    /** Whether the token is one of several, so that the coordinator has the transactions of other teams too. */
    default boolean isNamed() {
        return false;
    }

    /** Waits briefly, and only once, for the coordinator. */
    default void awaitFirstReply() {
    }

    /** Whether the coordinator's settings declared tenants at its last reply. Never blocks. */
    default boolean hasDeclaredTenants() {
        return false;
    }

    /** Whether the coordinator treats the work of after-commit listeners specially. */
    default boolean honorsAfterCommit(Duration limit) {
        return false;
    }

    /** Whether "not found" proves that a transaction does not exist. The coordinator also reports it for those of other tenants. */
    default boolean canSee(String gid) {
        return true;
    }

    /** The most recently received keys, if any. */
    default ContextKeys contextKeys() {
        return ContextKeys.NONE;
    }

    /**
     * Fetches the current keys.
     *
     * @throws NoAnswerException if the coordinator does not provide them
     */
    default ContextKeys reloadContextKeys() {
        return ContextKeys.NONE;
    }
}
