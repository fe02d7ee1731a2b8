package io.holdfast.admission.identity;

import com.linecorp.armeria.common.Cookie;
import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.RequestHeaders;
import io.holdfast.api.internal.ContextSignature;
import io.holdfast.auth.AccessToken;
import io.holdfast.auth.Caller;
import io.holdfast.auth.Principal;
import io.holdfast.auth.SessionVerifier;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Issues and verifies the console's session cookies: {@code EXPIRY.ACTOR.CREDENTIAL.SIGNATURE}. Nodes store only sign-outs, so each accepts
 * the sessions of the others. A cookie names its token instead of its grants, so it follows changes to the settings. Thread-safe.
 */
public final class ConsoleSessions implements SessionVerifier {

    public static final String COOKIE = "holdfast_session";
    /** Covers a shift on call. */
    public static final Duration LIFETIME = Duration.ofHours(12);

    /** The server's token also signs context headers, which cannot contain a line break. */
    private static final String PURPOSE = "holdfast-console-session-1\n";
    private static final String ROOT = "root";
    private static final int MAX_REMEMBERED = 1_000;
    /** A browser may also send the cookies of other clusters on the same host. */
    private static final int MAX_COOKIES = 4;
    private static final Caller ENDED = new Caller.Anonymous("the session has ended; sign in again");

    /** A new session. The cookie value is a secret. */
    public record Issued(Principal principal, Instant expiresAt, String cookie) {}

    private final AccessToken token;
    private final @Nullable SettingsCredentials named;
    private final SignOuts signOuts;
    private final InstantSource clock;
    private final SequencedSet<SessionId> recent = new LinkedHashSet<>();

    /** @param named null on a server without settings */
    public ConsoleSessions(AccessToken token, @Nullable SettingsCredentials named, SignOuts signOuts,
            InstantSource clock) {
        this.signOuts = signOuts;
        this.token = token;
        this.named = named;
        this.clock = clock;
    }

    /** Returns null unless the secret is the server's token or a named token. */
    public @Nullable Issued issue(String actor, String secret) {
        boolean isRoot = token.matches(secret);
        if (!isRoot && !SettingsCredentials.isNamedToken(secret)) {
            return null;
        }
        String credential = isRoot ? ROOT : SettingsCredentials.sha256(secret);
        if (!(holderOf(credential) instanceof Caller.Authenticated holder)) {
            return null;
        }
        SessionId session = unusedId(actor, credential);
        // During a rotation, a root session must end with the token that opened it, even if that is not the first.
        String signature = ContextSignature.of(PURPOSE + session.text(), isRoot ? secret : token.value());
        return new Issued(holder.principal().signedInAs(actor), session.expiresAt(), session.text() + "." + signature);
    }

    /** Earlier releases must accept the cookie during an upgrade, so only the expiry can tell two sessions of a person apart. */
    private synchronized SessionId unusedId(String actor, String credential) {
        long expiry = clock.instant().plus(LIFETIME).getEpochSecond();
        SessionId session;
        do {
            session = SessionId.of(expiry++, actor, credential);
        } while (signOuts.contains(session) || !recent.add(session));
        if (recent.size() > MAX_REMEMBERED) {
            recent.removeFirst();
        }
        return session;
    }

    /** Ends the sessions of a request on this node. Returns whether it has any, including those that have ended before. */
    public boolean end(RequestHeaders headers) {
        List<SessionId> sessions = cookies(headers).map(this::signed).filter(Objects::nonNull).toList();
        sessions.forEach(signOuts::add);
        return !sessions.isEmpty();
    }

    @Override
    public @Nullable Caller authenticate(RequestHeaders headers) {
        if (!headers.contains(HttpHeaderNames.COOKIE)) {
            return null;
        }
        return cookies(headers).map(this::verify)
                .reduce((first, second) -> first instanceof Caller.Authenticated ? first : second).orElse(null);
    }

    private static Stream<String> cookies(RequestHeaders headers) {
        return headers.cookies().stream().filter(cookie -> cookie.name().equals(COOKIE)).limit(MAX_COOKIES)
                .map(Cookie::value);
    }

    /** Null unless the cookie is authentic and has not expired. */
    private @Nullable SessionId signed(String cookie) {
        int dot = cookie.lastIndexOf('.');
        SessionId session = dot < 0 ? null : SessionId.tryParse(cookie.substring(0, dot));
        return session != null && token.hasSigned(PURPOSE + session.text(), cookie.substring(dot + 1))
                && clock.instant().isBefore(session.expiresAt()) ? session : null;
    }

    private Caller verify(String cookie) {
        SessionId session = signed(cookie);
        return session != null && !signOuts.contains(session)
                && holderOf(session.credential()) instanceof Caller.Authenticated holder
                        ? new Caller.Authenticated(holder.principal().signedInAs(session.actor()), session.expiresAt())
                        : ENDED;
    }

    private Caller holderOf(String credential) {
        if (credential.equals(ROOT)) {
            return Caller.ROOT;
        }
        return named == null ? Caller.UNKNOWN : named.withHash(credential);
    }
}
