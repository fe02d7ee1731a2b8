package io.holdfast.seata.translation;

import io.holdfast.core.ResourceType;
import io.holdfast.seata.codec.ResourceIds;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;

/** The addresses of resources. Each has its own queue and circuit breaker in the dispatcher. Thread-safe. */
public final class Addresses {

    private static final String SCHEME = "seata:";
    private static final int MAX_NAME_CHARS = 48;
    private static final int HASH_BYTES = 4;
    private static final int MAX_CACHED = 10_000;
    private static final Pattern SEPARATORS = Pattern.compile("[^a-z0-9_.]+");

    private record Key(ResourceType type, String application, String id) {}

    private static final Map<Key, String> CACHE = new ConcurrentHashMap<>();

    private Addresses() {
    }

    /** For example {@code seata:tcc.reserve.1a2b3c4d}. Calls are routed by the resource, so a collision only shares a queue. */
    public static String of(ResourceType type, String application, String storedId) {
        if (CACHE.size() > MAX_CACHED) {
            CACHE.clear();
        }
        return CACHE.computeIfAbsent(new Key(type, application, storedId), Addresses::format);
    }

    private static String format(Key key) {
        String name = SEPARATORS.matcher(ResourceIds.database(key.id())).replaceAll("-");
        return SCHEME + key.type().wireName() + "." + name.substring(Math.max(0, name.length() - MAX_NAME_CHARS)) + "."
                + hash(key.application() + "\n" + key.id());
    }

    private static String hash(String text) {
        try {
            return HexFormat.of().formatHex(
                    MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8)), 0, HASH_BYTES);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform has SHA-256", e);
        }
    }
}
