package io.holdfast.bench.process;

/** Receives progress messages. Thread-safe. */
public interface Progress {
    void say(String line);
}
