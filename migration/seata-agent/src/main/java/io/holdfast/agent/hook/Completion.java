package io.holdfast.agent.hook;

/** Runs after an intercepted method has returned or thrown. Its own exception replaces that outcome. */
@FunctionalInterface
public interface Completion {

    void run() throws Exception;
}
