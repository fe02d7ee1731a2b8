package io.holdfast.auth;

import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.RequestHeaders;
import com.linecorp.armeria.common.RequestHeadersBuilder;
import com.linecorp.armeria.server.ServiceRequestContext;
import io.holdfast.api.ErrorCode;
import io.netty.util.AsciiString;
import io.netty.util.NetUtil;
import java.util.Arrays;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Identifies the {@link Caller} of a request and checks that it is granted the operation. Also denies forged browser requests and DNS
 * rebinding. With a token any host name is accepted, because proxies forward the client's and a web page cannot know the token.
 * Thread-safe.
 */
public final class AccessPolicy {

    /** The reason for denying a request, with what would be allowed if that can be stated. */
    public record Denial(ErrorCode code, String message, @Nullable String allowed) {}

    /** Names the node that forwarded a request. The socket's address is then not the caller's, and grants nothing. */
    public static final AsciiString FORWARDED_BY = AsciiString.cached("holdfast-forwarded-by");
    /** Accompanies a token that a node sends on behalf of a trusted peer. It can only reduce access. */
    private static final AsciiString TRUSTED_PEER = AsciiString.cached("holdfast-trusted-peer");
    /** Accompanies {@link #TRUSTED_PEER} if the receiver has to keep the peer away from tenants. */
    private static final AsciiString HAS_TENANTS = AsciiString.cached("holdfast-has-tenants");
    /** The address of the caller of a forwarded request, for the audit log. */
    private static final AsciiString CLIENT_ADDRESS = AsciiString.cached("holdfast-client-address");
    /** Proves that a node has set {@link #CLIENT_ADDRESS}. It grants no access. */
    private static final AsciiString NODE_TOKEN = AsciiString.cached("holdfast-node-token");
    /** A page of another origin cannot add this header, because no preflight request succeeds. */
    private static final AsciiString CONSOLE = AsciiString.cached("x-holdfast-console");
    private static final Pattern CLAIMED_NAME = Pattern.compile("[A-Za-z0-9_.-]{1,64}");

    private static final String TOKEN_REQUIRED = "a valid token is required";
    private static final String TOKEN_HEADER = "Authorization: Bearer TOKEN";
    /** The denial of {@link Caller#UNKNOWN}, whose credentials may be a guess. */
    static final Denial UNKNOWN_CALLER = new Denial(ErrorCode.UNAUTHENTICATED, TOKEN_REQUIRED, TOKEN_HEADER);

    private final @Nullable AccessToken token;
    private final TrustedNetworks trusted;
    private final boolean hasTls;
    private final OperationTable operations;
    private final @Nullable CredentialStore store;
    private final SessionVerifier sessions;

    /**
     * @param token  the token that callers must send; null if none is required, which {@link ListenAddress} allows only on loopback
     * @param hasTls whether the listener has a certificate, in which case the token is accepted only over TLS
     */
    public AccessPolicy(@Nullable AccessToken token, TrustedNetworks trusted, boolean hasTls,
            OperationTable operations) {
        this(token, trusted, hasTls, operations, null);
    }

    /** @param store null if callers have no names */
    public AccessPolicy(@Nullable AccessToken token, TrustedNetworks trusted, boolean hasTls, OperationTable operations,
            @Nullable CredentialStore store) {
        this(token, trusted, hasTls, operations, store, SessionVerifier.NONE);
    }

    /** A policy that also accepts the console's sessions. */
    public AccessPolicy(@Nullable AccessToken token, TrustedNetworks trusted, boolean hasTls, OperationTable operations,
            @Nullable CredentialStore store, SessionVerifier sessions) {
        this.sessions = sessions;
        this.store = store;
        this.token = token;
        this.trusted = trusted;
        this.hasTls = hasTls;
        this.operations = operations;
    }

    /**
     * Returns why the request is denied, or null if it is admitted.
     *
     * @param path the normalized path by which the request is routed
     */
    public @Nullable Denial check(Peer peer, String path, RequestHeaders headers) {
        return authorize(identify(peer, path, headers), path, headers);
    }

    /** Like {@link #check}, for a caller that {@link #identify} has returned. */
    public @Nullable Denial authorize(Caller caller, String path, RequestHeaders headers) {
        if (token == null && !BrowserRequests.namesLoopback(headers) && !BrowserRequests.isNativeGrpc(headers)) {
            return new Denial(ErrorCode.FORBIDDEN, "this server listens on loopback, but the request names another"
                    + " host", "Host: localhost, 127.0.0.0/8 or [::1]; any once the server has a token");
        }
        if (BrowserRequests.isCrossOrigin(headers) || isCrossSiteCommand(path, headers)) {
            return new Denial(ErrorCode.FORBIDDEN, "the request comes from a web page of another origin",
                    "pages of this server; a proxy must pass on the Host header unchanged, including the port");
        }
        if (caller.equals(Caller.ROOT)) {
            return null;
        }
        OperationClass operation = operations.classify(headers.method(), path);
        if (operation == OperationClass.HEALTH || operation == OperationClass.PUBLIC) {
            return null;
        }
        if (hasAmbientCredentials(caller, headers) && !headers.contains(CONSOLE, "1")) {
            return new Denial(ErrorCode.FORBIDDEN,
                    "a request with a browser session requires the X-Holdfast-Console header",
                    "X-Holdfast-Console: 1");
        }
        return switch (caller) {
            case Caller.Anonymous anonymous -> unauthenticated(anonymous.reason());
            case Caller.Authenticated known -> caller.equals(Caller.TRUSTED_PEER)
                    ? authorizeTrustedPeer(operation, headers)
                    : authorizeRole(known.principal(), operation);
        };
    }

    /** Some of dtm's commands use GET, which a link or an image sends without an Origin header. */
    private boolean isCrossSiteCommand(String path, RequestHeaders headers) {
        if (headers.method() != HttpMethod.GET || !BrowserRequests.isFromAnotherSite(headers)) {
            return false;
        }
        OperationClass operation = operations.classify(HttpMethod.GET, path);
        return operation == OperationClass.SUBSCRIPTION || operation == OperationClass.OPERATOR;
    }

    /** A browser sends a session cookie on its own, and a login proxy turns its own cookie into a JWT. */
    private static boolean hasAmbientCredentials(Caller caller, RequestHeaders headers) {
        return caller instanceof Caller.Authenticated known && known.principal().actor() != null
                && (headers.contains(HttpHeaderNames.COOKIE) || BrowserRequests.identifyingHeader(headers) != null);
    }

    /** Returns why the role or tenant of a principal excludes an operation, or null if it is granted. */
    public static @Nullable Denial authorizeRole(Principal principal, OperationClass operation) {
        if (!operation.isGrantedTo(principal.role())) {
            String roles = Arrays.stream(Role.values()).filter(operation::isGrantedTo).map(Role::wireName)
                    .collect(Collectors.joining(" or "));
            return new Denial(ErrorCode.FORBIDDEN, "token " + principal.name() + " has the role "
                    + principal.role().wireName() + ", but this operation requires " + roles, null);
        }
        return operation.isServerWide() && principal.tenant() != null
                ? new Denial(ErrorCode.FORBIDDEN, "token " + principal.name() + " is limited to the tenant "
                        + principal.tenant() + ", but this operation concerns the whole server",
                        "a token without a tenant")
                : null;
    }

    private static Denial unauthenticated(String reason) {
        return reason.isEmpty()
                ? UNKNOWN_CALLER
                : new Denial(ErrorCode.UNAUTHENTICATED, TOKEN_REQUIRED + ": " + reason, TOKEN_HEADER);
    }

    private static @Nullable Denial authorizeTrustedPeer(OperationClass operation, RequestHeaders headers) {
        if (!operation.isOpenToTrustedNetworks()) {
            return unauthenticated("a trusted network may only run transactions");
        }
        AsciiString browser = hasCredentials(headers) ? null : BrowserRequests.identifyingHeader(headers);
        return browser == null
                ? null
                : new Denial(ErrorCode.FORBIDDEN,
                        "the " + browser
                                + " header indicates a web browser, which needs a token even in a trusted network",
                        TOKEN_HEADER);
    }

    /** Invalid credentials never fall back to the address: that would hide a revoked or mistyped token. */
    public Caller identify(Peer peer, String path, RequestHeaders headers) {
        if (token == null) {
            return store == null ? Caller.ROOT : byClaimedName(path, headers);
        }
        boolean hasToken = hasCredentials(headers);
        Caller signedIn = hasToken ? null : sessions.authenticate(headers);
        if (!hasToken && signedIn == null) {
            return byAddress(peer, headers);
        }
        if (hasTls && !peer.usesTls()) {
            return new Caller.Anonymous("tokens are accepted only over TLS");
        }
        if (signedIn != null) {
            return signedIn;
        }
        String secret = Credentials.token(headers);
        if (token.matches(secret)) {
            if (store == null && headers.contains(HAS_TENANTS)) {
                return new Caller.Anonymous("the leader has no settings, so it cannot isolate tenants");
            }
            return headers.contains(TRUSTED_PEER) ? Caller.TRUSTED_PEER : Caller.ROOT;
        }
        return store == null ? Caller.UNKNOWN : store.authenticate(secret);
    }

    /** Lets developers try flow rules on a server without a token. The name applies only to transactions, so it restricts nothing. */
    private Caller byClaimedName(String path, RequestHeaders headers) {
        String name = Credentials.user(headers);
        return CLAIMED_NAME.matcher(name).matches() && !Principal.RESERVED_NAMES.contains(name)
                && operations.classify(headers.method(), path) == OperationClass.TRANSACTION
                        ? new Caller.Authenticated(Principal.of(name, Role.SERVICE), null)
                        : Caller.ROOT;
    }

    private Caller byAddress(Peer peer, RequestHeaders headers) {
        if (trusted.blocks().isEmpty() || headers.contains(FORWARDED_BY)) {
            return Caller.UNKNOWN;
        }
        return trusted.contains(peer.address())
                ? Caller.TRUSTED_PEER
                : new Caller.Anonymous(NetUtil.toAddressString(peer.address()) + " is not in a trusted network");
    }

    /** The address of the caller, also if another node has forwarded the request. */
    public String clientAddress(Peer peer, RequestHeaders headers) {
        String forwarded = headers.get(CLIENT_ADDRESS);
        return forwarded != null && token != null && token.matches(headers.get(NODE_TOKEN, ""))
                ? forwarded
                : NetUtil.toAddressString(peer.address());
    }

    /** Whether services can use other tokens than the server's own. */
    public boolean hasNamedTokens() {
        return token != null && store != null && store.hasNamedTokens();
    }

    /** Whether the request has an Authorization header, which takes precedence over a session cookie. */
    public static boolean hasCredentials(RequestHeaders headers) {
        return !headers.get(HttpHeaderNames.AUTHORIZATION, "").isBlank();
    }

    /**
     * Returns the headers with which another node grants the caller the same access. Earlier versions know only bearer tokens. So Basic
     * credentials are converted, and this node vouches for a trusted peer with its own token, but only for a request that it admits.
     * Other callers keep their own credentials, which a node without roles rejects.
     */
    public RequestHeadersBuilder forwarded(ServiceRequestContext context, RequestHeaders headers) {
        RequestHeadersBuilder sent = headers.toBuilder();
        Peer peer = Peer.of(context);
        Caller caller = identify(peer, context.path(), headers);
        if (token == null || caller instanceof Caller.Anonymous || authorize(caller, context.path(), headers) != null) {
            return sent;
        }
        if (store != null) {
            sent.set(CLIENT_ADDRESS, NetUtil.toAddressString(peer.address())).set(NODE_TOKEN, token.value());
        }
        if (!caller.equals(Caller.TRUSTED_PEER)) {
            // The receiver verifies a session cookie itself.
            return hasCredentials(headers)
                    ? sent.set(HttpHeaderNames.AUTHORIZATION, Credentials.BEARER + Credentials.token(headers))
                    : sent;
        }
        if (store != null && store.hasTenants()) {
            sent.set(HAS_TENANTS, "true");
        }
        // Sends the path that was classified, so that the receiver cannot read another operation from the raw one.
        return sent.path(context.query() == null ? context.path() : context.path() + "?" + context.query())
                .set(HttpHeaderNames.AUTHORIZATION, token.bearer())
                .set(TRUSTED_PEER, NetUtil.toAddressString(peer.address()));
    }
}
