package io.holdfast.core;

import org.jspecify.annotations.Nullable;

/**
 * Replaces equal strings by one object to save memory: a million transactions name few addresses, but each arrives as a
 * new string. Best effort; changes no state. Not thread-safe.
 */
final class SharedTexts {

    /** More than the addresses of a large installation. If two texts share a slot, the newer one stays. */
    private static final int SLOTS = 4_096;
    /** A longer text is unlikely to be shared. */
    private static final int MAX_CHARACTERS = 512;

    private final @Nullable String[] texts = new @Nullable String[SLOTS];

    String shared(String text) {
        if (text.isEmpty() || text.length() > MAX_CHARACTERS) {
            return text;
        }
        int slot = slot(text);
        String known = texts[slot];
        if (known != null && known.equals(text)) {
            return known;
        }
        texts[slot] = text;
        return text;
    }

    /** FNV-1a, folded. */
    private static int slot(String text) {
        int hash = 0x811C9DC5;
        for (int i = 0; i < text.length(); i++) {
            hash = (hash ^ text.charAt(i)) * 0x01000193;
        }
        return (hash ^ hash >>> 16) & SLOTS - 1;
    }
}
