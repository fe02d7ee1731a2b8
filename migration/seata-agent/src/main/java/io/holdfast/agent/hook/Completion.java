package io.holdfast.agent.hook;

/** Runs after an intercepted method has returned or thrown. If it throws, the caller receives that exception instead. */
@FunctionalInterface
public interface Completion {

    void run() throws Exception;
}
