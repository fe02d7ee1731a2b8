package io.holdfast.agent.handoff;

import io.holdfast.agent.protocol.Veto;
import io.holdfast.agent.setting.Waiver;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The transaction that makes one request. A client can check that request later, on another thread. Thread-safe. */
final class Caller {

    final Origin origin;
    /** Whether the thread of the transaction is blocked until the response, so that it cannot give up unnoticed. */
    private final boolean isWaiting;
    private volatile @Nullable WritingCall call;

    Caller(Origin origin, boolean isWaiting) {
        this.origin = origin;
        this.isWaiting = isWaiting;
    }

    static Optional<Caller> ofBlockingClient() {
        return of(ThreadOrigins.current().caller(), true);
    }

    /** The stack of the caller is gone by the time of the check. */
    static Optional<Caller> ofAsynchronousClient() {
        return of(ThreadOrigins.current().caller(), BlockingCalls.isEntered())
                .filter(caller -> !Infrastructure.isCalling());
    }

    static Optional<Caller> of(@Nullable Origin origin, boolean isBlocking) {
        if (origin == null) {
            return Optional.empty();
        }
        ThreadOrigins thread = ThreadOrigins.current();
        Caller caller = new Caller(origin, isBlocking && (thread.lost() == null || !thread.isInTask()));
        BlockingCalls.note(caller);
        return Optional.of(caller);
    }

    /** The last attempt that has passed its check. */
    Optional<WritingCall> call() {
        return Optional.ofNullable(call);
    }

    Optional<WritingCall> checkHttp(Object method, Object url, @Nullable Object xid) {
        return checkHttp(method, url, xid, IllegalStateException::new);
    }

    /** Throws after a veto. The result is empty if the request does not join the transaction. */
    <E extends Exception> Optional<WritingCall> checkHttp(Object method, Object url, @Nullable Object xid,
            Function<String, E> refusal) throws E {
        HttpRule.check(origin, method, url, xid, refusal);
        return admit(HttpRule.describe(method, url), url, xid, refusal);
    }

    /** Like {@link #checkHttp}. */
    Optional<WritingCall> checkRpc(String protocol, String service, Object authority, @Nullable Object xid) {
        HttpRule.checkRpc(origin, protocol, service, authority, xid);
        return Infrastructure.isService(service)
                ? Optional.empty()
                : admit("a " + protocol + " call of " + service, "https://" + authority, xid,
                        IllegalStateException::new);
    }

    private <E extends Exception> Optional<WritingCall> admit(String description, Object url, @Nullable Object xid,
            Function<String, E> refusal) throws E {
        if (HttpRule.isMissing(xid) || origin.submitter == Submitter.SUSPENDED_REQUEST || !HttpRule.isManaged(url)) {
            return Optional.empty();
        }
        if (!isWaiting && !Waiver.ASYNCHRONOUS_CALLS.isSet()) {
            String reason = description
                    + " is asynchronous, so its transaction can stop waiting and commit with any part of its work."
                    + " Use a blocking client on the thread of the transaction, or review such calls and set "
                    + Waiver.ASYNCHRONOUS_CALLS.property();
            if (origin.veto(reason)) {
                throw refusal.apply(Veto.refuse(reason));
            }
        }
        call = new WritingCall(origin, description);
        return call();
    }
}
