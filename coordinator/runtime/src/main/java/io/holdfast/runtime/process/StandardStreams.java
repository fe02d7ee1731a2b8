package io.holdfast.runtime.process;

import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stdout and stderr of a server process: a writer never waits for the reader. A pipe holds 64 KiB, so without this a log shipper that hangs
 * would stop every thread that logs. Thread-safe.
 */
public final class StandardStreams {

    private static final Logger LOG = LoggerFactory.getLogger(StandardStreams.class);
    /** Some thousand lines: more than a start or a burst of errors writes during a short pause of the reader. */
    private static final int MAX_WAITING_BYTES = 2 << 20;
    /** At the end of the process: after so long without progress the reader counts as stopped. */
    private static final long STILL_MILLIS = 1_000;
    /** The process ends after so long in any case, before a supervisor kills it. */
    private static final long END_MILLIS = 5_000;

    private static final long START_MILLIS = 3_000;

    private static final List<LineQueue> QUEUES = new ArrayList<>();
    private static final List<StandardDescriptor> DESCRIPTORS = new ArrayList<>();
    private static volatile @Nullable LineQueue error;

    private StandardStreams() {
    }

    /**
     * From now on writing to {@link System#out} and {@link System#err} never blocks. At a normal end of the process the waiting lines are
     * written, as long as the reader makes progress. Only the first call has an effect. Call it before the first message of Java's own
     * logging, which otherwise prints lines in its own format.
     */
    public static void neverBlock() {
        synchronized (QUEUES) {
            if (!QUEUES.isEmpty()) {
                return;
            }
            // Code that has replaced a stream, such as a test, also reads it.
            if (System.out.getClass() == PrintStream.class) {
                System.setOut(queued("stdout", new StandardDescriptor(1), System.out));
            }
            if (System.err.getClass() == PrintStream.class) {
                System.setErr(queued("stderr", new StandardDescriptor(2), System.err));
                error = QUEUES.getLast();
            }
            if (!QUEUES.isEmpty()) {
                JavaLogging.bringToOurLog();
                Thread.ofPlatform().daemon().name("output-for-jvm").start(StandardStreams::leaveToVirtualMachine);
                Runtime.getRuntime().addShutdownHook(Thread.ofPlatform().name("last-lines").unstarted(
                        StandardStreams::flush));
            }
        }
    }

    /** Waits until the start is over, which needs the processor more. */
    private static void leaveToVirtualMachine() {
        try {
            Thread.sleep(START_MILLIS);
            List<StandardDescriptor> own;
            synchronized (QUEUES) {
                own = List.copyOf(DESCRIPTORS);
            }
            own.forEach(StandardDescriptor::leaveToOthers);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static PrintStream queued(String name, StandardDescriptor destination, PrintStream before) {
        DESCRIPTORS.add(destination);
        LineQueue queue = new LineQueue(name, destination, MAX_WAITING_BYTES,
                lines -> LOG.atWarn().addKeyValue("stream", name).addKeyValue("lines", lines)
                        .log("log lines were dropped: the output was not being read and the buffer was full"));
        QUEUES.add(queue);
        return new PrintStream(queue, true, before.charset());
    }

    private static void flush() {
        long endNanos = System.nanoTime() + END_MILLIS * 1_000_000;
        try {
            for (LineQueue queue : queues()) {
                boolean unused = queue.flush(STILL_MILLIS, Math.max(1, (endNanos - System.nanoTime()) / 1_000_000));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Runs code that writes to standard error, and blocks until its lines are written. None of them is dropped. For one thread at a time.
     *
     * @throws IOException if the reader has closed the stream
     */
    public static void writeToError(Runnable writing) throws IOException, InterruptedException {
        LineQueue queue = error;
        if (queue == null) {
            writing.run();
        } else {
            queue.writeFully(writing);
        }
    }

    /** Lines that were dropped because the output was not read, since the process started. */
    public static long droppedLines() {
        return queues().stream().mapToLong(LineQueue::dropped).sum();
    }

    private static List<LineQueue> queues() {
        synchronized (QUEUES) {
            return List.copyOf(QUEUES);
        }
    }
}
