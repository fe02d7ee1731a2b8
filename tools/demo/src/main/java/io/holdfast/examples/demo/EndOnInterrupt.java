package io.holdfast.examples.demo;

import io.holdfast.examples.process.WorkDirectory;

/** Ends the processes of a run and deletes its directory when this process is stopped, for example by Ctrl-C. */
final class EndOnInterrupt implements AutoCloseable {
    private final Thread hook;
    private volatile boolean isInterrupted;

    private EndOnInterrupt(WorkDirectory directory) {
        hook = new Thread(() -> {
            isInterrupted = true;
            directory.close();
        }, "demo-clear-up");
    }

    static EndOnInterrupt watch(WorkDirectory directory) {
        EndOnInterrupt watch = new EndOnInterrupt(directory);
        Runtime.getRuntime().addShutdownHook(watch.hook);
        return watch;
    }

    /** Whether the run was interrupted, which explains all further errors. */
    boolean isInterrupted() {
        return isInterrupted;
    }

    @Override
    public void close() {
        if (!isInterrupted) {
            try {
                Runtime.getRuntime().removeShutdownHook(hook);
            } catch (IllegalStateException e) {
                // The JVM is already shutting down: the hook runs, and repeating its work is harmless.
            }
        }
    }
}
