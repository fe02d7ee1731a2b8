package io.holdfast.admission.access;

import com.linecorp.armeria.common.RequestHeaders;
import com.linecorp.armeria.server.ServiceRequestContext;
import io.holdfast.admission.audit.AuditLog;
import io.holdfast.api.ErrorCode;
import io.holdfast.auth.AccessPolicy;
import io.holdfast.auth.Peer;
import io.holdfast.auth.Principal;
import io.holdfast.engine.Coordinator;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Opens a {@link Session} for each request, and checks open streams again when credentials or settings change. Thread-safe. */
public final class AccessControl {

    private final AccessPolicy policy;
    private final Function<Principal, @Nullable Coordinator> coordinators;
    private final AuditLog audit;
    private final Counter unauthenticated;
    private final Counter forbidden;
    private final Set<StreamGuard> streams = ConcurrentHashMap.newKeySet();
    private volatile long generation;

    /** @param coordinators returns the engine as a caller may use it; null while the server is starting */
    public AccessControl(AccessPolicy policy, Function<Principal, @Nullable Coordinator> coordinators, AuditLog audit,
            MeterRegistry meters) {
        this.policy = policy;
        this.coordinators = coordinators;
        this.audit = audit;
        this.unauthenticated = denials(meters, ErrorCode.UNAUTHENTICATED);
        this.forbidden = denials(meters, ErrorCode.FORBIDDEN);
    }

    private static Counter denials(MeterRegistry meters, ErrorCode code) {
        return Counter.builder("holdfast.access.denied").description("Requests denied by access control")
                .tag("code", code.wireName()).register(meters);
    }

    /** Authenticates and authorizes a request. Has no side effects. */
    public Session open(Peer peer, String path, RequestHeaders headers) {
        return new Session(this, peer, path, headers);
    }

    /** Must be called after the server's token, the signing keys or the settings have changed. */
    public synchronized void refresh() {
        generation++;
        streams.forEach(StreamGuard::scheduleCheck);
    }

    /** Null while the server is starting. */
    public @Nullable Coordinator coordinatorOf(Principal principal) {
        return coordinators.apply(principal);
    }

    void guard(Session session, ServiceRequestContext stream, Predicate<Session> isValid, Runnable close) {
        StreamGuard guard = new StreamGuard(session, stream.eventLoop(), isValid, close);
        streams.add(guard);
        var unused = stream.log().whenComplete().thenRunAsync(() -> {
            streams.remove(guard);
            guard.stop();
        }, stream.eventLoop());
        // Covers a change between authentication and registration.
        guard.scheduleCheck();
    }

    void countDenial(ErrorCode code) {
        (code == ErrorCode.UNAUTHENTICATED ? unauthenticated : forbidden).increment();
    }

    long generation() {
        return generation;
    }

    AccessPolicy policy() {
        return policy;
    }

    AuditLog audit() {
        return audit;
    }
}
