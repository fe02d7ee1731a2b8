package io.holdfast.admission.identity;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Base64;
import java.util.Comparator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The signed part of a session cookie, ordered by expiry. Without the signature it grants nothing.
 *
 * @param encodedActor the person's name in Base64
 * @param credential   the hash of a named token, or {@code root}
 */
public record SessionId(long expirySeconds, String encodedActor, String credential) implements Comparable<SessionId> {

    private static final Pattern FORMAT = Pattern.compile("([1-9]\\d{0,11})\\.([\\w-]{1,512})\\.(\\w{1,64})");
    private static final Comparator<SessionId> ORDER = Comparator.comparingLong(SessionId::expirySeconds)
            .thenComparing(SessionId::encodedActor).thenComparing(SessionId::credential);

    static SessionId of(long expirySeconds, String actor, String credential) {
        return new SessionId(expirySeconds,
                Base64.getUrlEncoder().withoutPadding().encodeToString(actor.getBytes(StandardCharsets.UTF_8)),
                credential);
    }

    /** The inverse of {@link #text}; null for anything else. */
    public static @Nullable SessionId tryParse(String text) {
        Matcher parts = FORMAT.matcher(text);
        return parts.matches() ? new SessionId(Long.parseLong(parts.group(1)), parts.group(2), parts.group(3)) : null;
    }

    public String text() {
        return expirySeconds + "." + encodedActor + "." + credential;
    }

    String actor() {
        return new String(Base64.getUrlDecoder().decode(encodedActor), StandardCharsets.UTF_8);
    }

    Instant expiresAt() {
        return Instant.ofEpochSecond(expirySeconds);
    }

    @Override
    public int compareTo(SessionId other) {
        return ORDER.compare(this, other);
    }
}
