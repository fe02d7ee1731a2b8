package io.holdfast.client.internal.link;

import java.util.Map;

/** Opens links of one kind. Found by {@link java.util.ServiceLoader}. */
public interface LinkProvider {

    /** Whether a value of {@code holdfast.server} asks for this kind. */
    boolean serves(String server);

    /** Such values, for messages. */
    String allowed();

    /** @throws IllegalArgumentException if a setting is wrong; the message names it */
    Link open(Map<String, String> settings);
}
