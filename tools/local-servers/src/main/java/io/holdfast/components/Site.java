package io.holdfast.components;

import java.io.IOException;
import java.nio.file.Path;

/**
 * The place of a third-party server: a directory for its files, and an owner that ends its processes. Implementations
 * are thread-safe.
 */
public interface Site {
    /** An existing directory that belongs to the user of the server. */
    Path directory();

    /** The file for the output of its processes with this name. */
    default Path log(String name) {
        return directory().resolve(name + ".log");
    }

    /** Starts a process with its output appended to {@link #log}; the site ends it. */
    Process start(String name, ProcessBuilder builder) throws IOException;
}
