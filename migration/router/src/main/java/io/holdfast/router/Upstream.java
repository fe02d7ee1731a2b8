package io.holdfast.router;

import io.holdfast.api.Mode;
import io.holdfast.router.engine.Engine;

/**
 * One of the two ways to carry out a request.
 *
 * @param name as the rules have it
 * @param mode of the transactions that the flow begins
 */
record Upstream<T>(String name, Mode mode, Engine engine, Flow<T> flow) {

    private static final int MAX_CHARS = 32;

    Upstream {
        if (!name.matches("[A-Za-z0-9_.-]{1," + MAX_CHARS + "}")) {
            throw new IllegalArgumentException("invalid upstream name \"" + name + "\"; allowed: 1 to " + MAX_CHARS
                    + " characters A-Z a-z 0-9 _ . -");
        }
    }
}
