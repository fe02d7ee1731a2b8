package io.holdfast.processor.internal;

import javax.annotation.processing.Messager;
import javax.tools.Diagnostic;

/** Keeps a build alive when a check fails by itself: that becomes one warning. */
public final class Guard {

    private final Messager messager;
    private boolean hasFailed;

    public Guard(Messager messager) {
        this.messager = messager;
    }

    public void run(Runnable check) {
        try {
            check.run();
        } catch (RuntimeException | LinkageError | AssertionError | StackOverflowError e) {
            if (!hasFailed) {
                hasFailed = true;
                StackTraceElement[] trace = e.getStackTrace();
                messager.printMessage(Diagnostic.Kind.WARNING,
                        "[holdfast] a check failed with an internal error, so problems may go unreported: " + e
                                + (trace.length > 0 ? " at " + trace[0] : ""));
            }
        }
    }
}
