package io.holdfast.tests.process;

import java.util.List;
import java.util.Map;

/**
 * Where a server runs. Immutable.
 *
 * @param address     at which it listens
 * @param prefix      what its command begins with, such as what moves it into a network of its own; a program that becomes the
 *                    server, so that signals reach it
 * @param environment what its environment has besides that of this process
 * @param release     class path of an earlier release that runs there; empty for what was just built
 */
public record Place(String address, List<String> prefix, Map<String, String> environment, String release) {

    /** Beside the test. */
    public static final Place HERE = new Place("127.0.0.1", List.of(), Map.of());

    public Place(String address, List<String> prefix, Map<String, String> environment) {
        this(address, prefix, environment, "");
    }

    public Place withRelease(String classPath) {
        return new Place(address, prefix, environment, classPath);
    }
}
