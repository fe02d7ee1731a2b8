package io.holdfast.admission.access;

import com.linecorp.armeria.common.RequestHeaders;
import com.linecorp.armeria.server.ServiceRequestContext;
import io.holdfast.admission.audit.AuditEvent;
import io.holdfast.admission.audit.AuditLog;
import io.holdfast.api.ErrorCode;
import io.holdfast.auth.AccessPolicy.Denial;
import io.holdfast.auth.Caller;
import io.holdfast.auth.Peer;
import io.holdfast.auth.Principal;
import io.holdfast.core.Command;
import io.holdfast.core.Reply;
import io.holdfast.engine.Coordinator;
import io.netty.util.AttributeKey;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The caller of one request or stream, as of the moment when it was authenticated. Immutable. */
public final class Session {

    /** Holds the session of an admitted request: in its context or, on the fast path, in its channel. */
    public static final AttributeKey<Session> KEY = AttributeKey.valueOf(Session.class, "SESSION");

    private static final int MAX_AUDITED_PATH_CHARS = 512;
    private static final Pattern GID_IN_PATH = Pattern.compile("/api/v1/transactions/([^/]{1,128})");

    private final AccessControl control;
    private final long generation;
    private final Peer peer;
    private final String path;
    private final RequestHeaders headers;
    private final Caller caller;
    private final @Nullable Denial denial;

    Session(AccessControl control, Peer peer, String path, RequestHeaders headers) {
        this.control = control;
        // Read first, so that a concurrent change makes this session outdated.
        this.generation = control.generation();
        this.peer = peer;
        this.path = path;
        this.headers = headers;
        this.caller = control.policy().identify(peer, path, headers);
        this.denial = control.policy().authorize(caller, path, headers);
    }

    public static Session of(ServiceRequestContext context) {
        return Objects.requireNonNull(context.attr(KEY), "the request has not passed access control");
    }

    /** Why the request is denied; null if it is admitted. */
    public @Nullable Denial denial() {
        return denial;
    }

    /** False if the request is denied, or needs no credentials and has none. */
    public boolean hasPrincipal() {
        return denial == null && caller instanceof Caller.Authenticated;
    }

    /** @throws IllegalStateException if the request is denied, or is an anonymous health check */
    public Principal principal() {
        if (denial == null && caller instanceof Caller.Authenticated known) {
            return known.principal();
        }
        throw new IllegalStateException("the request has no principal");
    }

    /** The IP address of the caller, also behind a follower. */
    public String address() {
        return control.policy().clientAddress(peer, headers);
    }

    /** The engine as this caller may use it; null while the server is starting. */
    public @Nullable Coordinator coordinator() {
        Coordinator admitted = control.coordinatorOf(principal());
        return admitted == null ? null : new AuditedCoordinator(admitted, this);
    }

    /** Submits one operator command for many transactions, and audits it as one. */
    public List<CompletableFuture<Reply>> submitAll(List<Command.Operate> commands) {
        Coordinator admitted = Objects.requireNonNull(control.coordinatorOf(principal()), "the server is starting");
        return commands.isEmpty() ? List.of() : new AuditedCoordinator(admitted, this).submitAll(commands);
    }

    /** Whether credentials or settings have changed since this session was opened. */
    public boolean isOutdated() {
        return generation != control.generation();
    }

    /** Authenticates the same request under the current settings. */
    public Session reopen() {
        return control.open(peer, path, headers);
    }

    /** Runs {@code close} once, on the stream's event loop, when the credentials are removed, expire or get other grants. */
    public void onRevoked(ServiceRequestContext stream, Runnable close) {
        control.guard(this, stream, current -> current.principal().equals(principal()), close);
    }

    /** Like {@link #onRevoked}, but only when the stream could not be opened any more. For streams that check each of their requests. */
    public void onDenied(ServiceRequestContext stream, Runnable close) {
        control.guard(this, stream, current -> true, close);
    }

    /** Counts and audits the denial of this request as a whole. */
    public void recordDenial(ErrorCode code, String message) {
        recordDenial(requestEvent(), code, message);
    }

    public void recordDenial(AuditEvent event, ErrorCode code, String message) {
        control.countDenial(code);
        audit().refused(event, message);
    }

    public AuditLog audit() {
        return control.audit();
    }

    /** Describes the request by its method and path. The query is omitted, because it may contain secrets. */
    public AuditEvent requestEvent() {
        Matcher gid = GID_IN_PATH.matcher(path);
        return event(headers.method() + " " + path.substring(0, Math.min(path.length(), MAX_AUDITED_PATH_CHARS)),
                gid.lookingAt() ? List.of(gid.group(1)) : List.of(), null, "");
    }

    /** @param claimedActor the person that the request names; the actor of a JWT or a console session takes precedence */
    public AuditEvent event(String command, List<String> gids, @Nullable String claimedActor, String reason) {
        if (caller instanceof Caller.Authenticated known) {
            String subject = known.principal().actor();
            return new AuditEvent(address(), known.principal().name(), subject == null ? claimedActor : subject,
                    command,
                    gids, reason);
        }
        return new AuditEvent(address(), null, null, command, gids, reason);
    }

    boolean serverHasNamedTokens() {
        return control.policy().hasNamedTokens();
    }

    boolean usesRestApi() {
        return path.startsWith("/api/v1/");
    }

    /** Null if the credentials are valid until they are removed. */
    public @Nullable Instant expiresAt() {
        return caller instanceof Caller.Authenticated known ? known.expiresAt() : null;
    }
}
