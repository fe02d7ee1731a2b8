package io.holdfast.bench.measure;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The machine's properties that influence the figures.
 *
 * @param processors   available to this JVM
 * @param memoryBytes  of the machine, or the limit for this process
 * @param fileSystem   for example ext4
 * @param mount        the device or mount of the directory
 * @param java         version
 * @param maxHeapBytes the limit that the launcher's flags set for each JVM
 */
public record Machine(int processors, long memoryBytes, String fileSystem, String mount, String java,
        long maxHeapBytes) {

    public static Machine of(Path directory) throws IOException {
        FileStore store = Files.getFileStore(directory);
        Runtime runtime = Runtime.getRuntime();
        return new Machine(runtime.availableProcessors(), memory(), store.type(), store.toString(),
                Runtime.version().toString(), runtime.maxMemory());
    }

    private static long memory() {
        return ((com.sun.management.OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean())
                .getTotalMemorySize();
    }

    /** Whether the directory is in memory: then a sync costs nothing, and the figures have no meaning. */
    public boolean isInMemory() {
        return fileSystem.equals("tmpfs") || fileSystem.equals("ramfs");
    }

    /** Runnable tasks of the whole machine, averaged over a minute; negative if unknown. */
    public static double load() {
        return ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage();
    }
}
