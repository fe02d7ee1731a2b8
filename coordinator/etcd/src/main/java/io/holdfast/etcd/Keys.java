package io.holdfast.etcd;

/** The keys to read or follow. */
public record Keys(String name, boolean isPrefix) {

    /** Selects one key. */
    public static Keys exactly(String key) {
        return new Keys(key, false);
    }

    /** Selects all keys that start with a prefix. */
    public static Keys withPrefix(String prefix) {
        return new Keys(prefix, true);
    }
}
