package io.holdfast.config;

import org.jspecify.annotations.Nullable;

/** A setting is unknown, malformed or out of its range. The message names the key, the value and what is allowed. */
public final class ConfigException extends RuntimeException {

    private static final long serialVersionUID = 1L;
    private static final int SHOWN_CHARS = 200;

    private final transient @Nullable ConfigKey setting;

    public ConfigException(String message) {
        this(message, null);
    }

    /** @param setting the wrong setting; null if there is none, or the message names it already */
    public ConfigException(String message, @Nullable ConfigKey setting) {
        super(message);
        this.setting = setting;
    }

    /** Creates the error for a value that {@code setting} does not accept. */
    public static ConfigException of(ConfigKey setting, Object value, String allowed) {
        String text = String.valueOf(value);
        return new ConfigException(
                setting.key() + "=" + (text.length() > SHOWN_CHARS ? text.substring(0, SHOWN_CHARS) + "..." : text)
                        + " is not allowed; allowed: " + allowed,
                setting);
    }

    /** The wrong setting; null if it is not known. */
    public @Nullable ConfigKey setting() {
        return setting;
    }
}
