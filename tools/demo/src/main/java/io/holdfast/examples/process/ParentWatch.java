package io.holdfast.examples.process;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Ends a child process when its parent has ended, for any reason. */
public final class ParentWatch {
    private ParentWatch() {
    }

    /**
     * Starts the watch. It halts the virtual machine as soon as the parent has ended.
     *
     * @param parentPid the process id of the parent
     * @param clearUp   the directory of the run, which is deleted then with all its processes. Null for all children but one, since two of
     *                  them would kill each other before the deletion is complete
     */
    public static void start(long parentPid, @Nullable Path clearUp) {
        Thread.ofPlatform().daemon().name("parent-watch").start(() -> {
            ProcessHandle.of(parentPid).ifPresent(parent -> parent.onExit().join());
            if (clearUp != null) {
                WorkDirectory.discard(clearUp);
            }
            Runtime.getRuntime().halt(0);
        });
    }
}
