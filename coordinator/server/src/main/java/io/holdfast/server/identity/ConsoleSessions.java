package io.holdfast.server.identity;

import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.RequestHeaders;
import io.holdfast.api.internal.ContextSignature;
import io.holdfast.config.AccessToken;
import io.holdfast.config.Caller;
import io.holdfast.config.Principal;
import io.holdfast.config.SessionVerifier;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Issues and verifies the console's session cookies: {@code EXPIRY.ACTOR.CREDENTIAL.SIGNATURE}. Nodes store nothing, so each accepts the
 * sessions of the others. A cookie names its token instead of its grants, so it follows changes to the settings. Thread-safe.
 */
public final class ConsoleSessions implements SessionVerifier {

    public static final String COOKIE = "holdfast_session";
    /** Covers a shift on call. */
    public static final Duration LIFETIME = Duration.ofHours(12);

    /** The server's token also signs context headers, which cannot contain a line break. */
    private static final String PURPOSE = "holdfast-console-session-1\n";
    private static final String ROOT = "root";
    private static final Pattern FORMAT = Pattern.compile(
            "(?<content>(?<expiry>\\d{1,12})\\.(?<actor>[\\w-]{1,512})\\.(?<credential>\\w{1,64}))\\.(?<signature>\\w{32})");
    /** A browser may also send the cookies of other clusters on the same host. */
    private static final int MAX_COOKIES = 4;
    private static final Caller ENDED = new Caller.Anonymous("the session has ended; sign in again");

    /** A new session. The cookie value is a secret. */
    public record Issued(Principal principal, Instant expiresAt, String cookie) {}

    private final AccessToken token;
    private final @Nullable SettingsCredentials named;
    private final InstantSource clock;

    /** @param named null on a server without settings */
    public ConsoleSessions(AccessToken token, @Nullable SettingsCredentials named, InstantSource clock) {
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
        long expiry = clock.instant().plus(LIFETIME).getEpochSecond();
        String content = expiry + "."
                + Base64.getUrlEncoder().withoutPadding().encodeToString(actor.getBytes(StandardCharsets.UTF_8))
                + "." + credential;
        // During a rotation, a root session must end with the token that opened it, even if that is not the first.
        String signature = ContextSignature.of(PURPOSE + content, isRoot ? secret : token.value());
        return new Issued(holder.principal().signedInAs(actor), Instant.ofEpochSecond(expiry),
                content + "." + signature);
    }

    @Override
    public @Nullable Caller authenticate(RequestHeaders headers) {
        if (!headers.contains(HttpHeaderNames.COOKIE)) {
            return null;
        }
        return headers.cookies().stream().filter(cookie -> cookie.name().equals(COOKIE)).limit(MAX_COOKIES)
                .map(cookie -> verify(cookie.value()))
                .reduce((first, second) -> first instanceof Caller.Authenticated ? first : second).orElse(null);
    }

    private Caller verify(String cookie) {
        Matcher parts = FORMAT.matcher(cookie);
        if (!parts.matches() || !token.hasSigned(PURPOSE + parts.group("content"), parts.group("signature"))) {
            return ENDED;
        }
        Instant expiresAt = Instant.ofEpochSecond(Long.parseLong(parts.group("expiry")));
        if (!clock.instant().isBefore(expiresAt)
                || !(holderOf(parts.group("credential")) instanceof Caller.Authenticated holder)) {
            return ENDED;
        }
        String actor = new String(Base64.getUrlDecoder().decode(parts.group("actor")), StandardCharsets.UTF_8);
        return new Caller.Authenticated(holder.principal().signedInAs(actor), expiresAt);
    }

    private Caller holderOf(String credential) {
        if (credential.equals(ROOT)) {
            return Caller.ROOT;
        }
        return named == null ? Caller.UNKNOWN : named.withHash(credential);
    }
}
