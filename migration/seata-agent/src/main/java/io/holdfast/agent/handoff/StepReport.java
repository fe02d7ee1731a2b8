package io.holdfast.agent.handoff;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collections;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a service tells the {@link OutboundStep} that has called it. The header has four fields, separated by semicolons, and names everything by
 * its {@link #digest}. Immutable.
 */
public final class StepReport {

    public static final String HEADER = "Holdfast-Saga-Outcome";

    /** That of a service without the agent, or of a lost response. */
    static final StepReport NONE = parse(null);

    private static final String DECLINED = "declined";
    /** Replaces a list that would make the header too long. */
    private static final String ANY = "*";
    private static final int MAX_ELEMENTS = 64;
    private static final int DIGEST_BYTES = 9;

    /** Whether its fence has declined, and none of its work is in effect. */
    public final boolean isDeclined;
    /** Its application id, or empty. */
    final String application;
    /** The fences that the service itself has called, each with the URL of its database. */
    final Set<String> fences;
    /** The keys that it, or any service that it has called, has run with success or compensated. */
    final Set<String> keys;

    public StepReport(boolean isDeclined, String application, Set<String> fences, Set<String> keys) {
        this.isDeclined = isDeclined;
        this.application = application;
        this.fences = fences;
        this.keys = keys;
    }

    public static StepReport parse(@Nullable Object header) {
        String[] fields = (header + ";;;").split(";", -1);
        return new StepReport(fields[0].equals(DECLINED), fields[1], parseList(fields[2]), parseList(fields[3]));
    }

    private static Set<String> parseList(String field) {
        return Stream.of(field.split(",")).filter(element -> !element.isEmpty()).collect(Collectors.toSet());
    }

    public String format() {
        return String.join(";", isDeclined ? DECLINED : "open", application,
                fences.stream().limit(MAX_ELEMENTS).collect(Collectors.joining(",")),
                String.join(",", keys.size() > MAX_ELEMENTS ? Collections.singleton(ANY) : keys));
    }

    Stream<String> knownKeys() {
        return keys.stream().filter(key -> !key.equals(ANY));
    }

    /** Whether the keys of some reports include those of earlier ones, as far as both are known. */
    public static boolean covers(Set<String> keys, Set<String> earlier) {
        return keys.contains(ANY) || earlier.stream().allMatch(key -> key.equals(ANY) || keys.contains(key));
    }

    /** Keeps names and business keys out of the header. */
    public static String digest(@Nullable Object... parts) {
        try {
            byte[] hash = MessageDigest.getInstance("SHA-256")
                    .digest(Arrays.toString(parts).getBytes(StandardCharsets.UTF_8));
            return Base64.getUrlEncoder().encodeToString(Arrays.copyOf(hash, DIGEST_BYTES));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }
}
