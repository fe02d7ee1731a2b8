package io.holdfast.config;

import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.RequestHeaders;
import com.linecorp.armeria.common.RequestHeadersBuilder;
import com.linecorp.armeria.server.ServiceRequestContext;
import io.holdfast.api.ErrorCode;
import io.netty.util.AsciiString;
import io.netty.util.NetUtil;
import org.jspecify.annotations.Nullable;

/**
 * Identifies the {@link Caller} of a request and checks that it is granted the operation. Also denies cross-origin requests and DNS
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

    private static final String TOKEN_REQUIRED = "a valid token is required";
    private static final String TOKEN_HEADER = "Authorization: Bearer TOKEN";

    private final @Nullable AccessToken token;
    private final TrustedNetworks trusted;
    private final boolean hasTls;
    private final OperationTable operations;

    /**
     * @param token  the token that callers must send; null if none is required, which {@link ListenAddress} allows only on loopback
     * @param hasTls whether the listener has a certificate, in which case the token is accepted only over TLS
     */
    public AccessPolicy(@Nullable AccessToken token, TrustedNetworks trusted, boolean hasTls,
            OperationTable operations) {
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
        if (token == null && !BrowserRequests.namesLoopback(headers) && !BrowserRequests.isNativeGrpc(headers)) {
            return new Denial(ErrorCode.FORBIDDEN, "this server listens on loopback, but the request names another"
                    + " host", "Host: localhost, 127.0.0.0/8 or [::1]; any once the server has a token");
        }
        if (BrowserRequests.isCrossOrigin(headers)) {
            return new Denial(ErrorCode.FORBIDDEN, "the request comes from a web page of another origin", null);
        }
        Caller caller = identify(peer, headers);
        if (caller instanceof Caller.Administrator) {
            return null;
        }
        OperationClass operation = operations.classify(headers.method(), path);
        if (!caller.may(operation)) {
            return new Denial(ErrorCode.UNAUTHENTICATED, TOKEN_REQUIRED + explanation(caller, peer, headers),
                    TOKEN_HEADER);
        }
        AsciiString browser = operation == OperationClass.HEALTH || hasCredentials(headers)
                ? null
                : BrowserRequests.identifyingHeader(headers);
        return browser == null
                ? null
                : new Denial(ErrorCode.FORBIDDEN,
                        "the " + browser
                                + " header indicates a web browser, which needs a token even in a trusted network",
                        TOKEN_HEADER);
    }

    /** Invalid credentials never fall back to the address: that would hide a revoked or mistyped token. */
    private Caller identify(Peer peer, RequestHeaders headers) {
        if (token == null) {
            return new Caller.Administrator();
        }
        if (!hasCredentials(headers)) {
            return trusted.contains(peer.address()) && !headers.contains(FORWARDED_BY)
                    ? new Caller.TrustedPeer()
                    : new Caller.Anonymous();
        }
        if (bypassesTls(peer) || !token.matches(Credentials.token(headers))) {
            return new Caller.Anonymous();
        }
        return headers.contains(TRUSTED_PEER) ? new Caller.TrustedPeer() : new Caller.Administrator();
    }

    private String explanation(Caller caller, Peer peer, RequestHeaders headers) {
        if (caller instanceof Caller.TrustedPeer) {
            return ": a trusted network may only run transactions";
        }
        if (hasCredentials(headers)) {
            return bypassesTls(peer) ? ": tokens are accepted only over TLS" : "";
        }
        return trusted.blocks().isEmpty() || headers.contains(FORWARDED_BY)
                ? ""
                : ": " + NetUtil.toAddressString(peer.address()) + " is not in a trusted network";
    }

    private boolean bypassesTls(Peer peer) {
        return hasTls && !peer.usesTls();
    }

    private static boolean hasCredentials(RequestHeaders headers) {
        return !headers.get(HttpHeaderNames.AUTHORIZATION, "").isBlank();
    }

    /**
     * Returns the headers with which another node grants the caller the same access. Earlier versions know only bearer tokens. So Basic
     * credentials are converted, and this node vouches for a trusted peer with its own token, but only for a request that it admits.
     */
    public RequestHeadersBuilder forwarded(ServiceRequestContext context, RequestHeaders headers) {
        RequestHeadersBuilder sent = headers.toBuilder();
        Peer peer = Peer.of(context);
        if (token == null || check(peer, context.path(), headers) != null) {
            return sent;
        }
        return switch (identify(peer, headers)) {
            case Caller.Anonymous anonymous -> sent;
            case Caller.Administrator administrator ->
                sent.set(HttpHeaderNames.AUTHORIZATION, Credentials.BEARER + Credentials.token(headers));
            // Sends the path that was classified, so that the receiver cannot read another operation from the raw one.
            case Caller.TrustedPeer trustedPeer ->
                sent.path(context.query() == null ? context.path() : context.path() + "?" + context.query())
                        .set(HttpHeaderNames.AUTHORIZATION, token.bearer())
                        .set(TRUSTED_PEER, NetUtil.toAddressString(peer.address()));
        };
    }
}
