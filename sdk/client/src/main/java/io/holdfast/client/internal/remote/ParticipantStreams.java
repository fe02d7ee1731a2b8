package io.holdfast.client.internal.remote;

import io.holdfast.client.internal.link.Introspection;
import io.holdfast.client.internal.link.Participant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** Takes the calls to the participants of this process, over one stream with each node. Thread-safe. */
final class ParticipantStreams {

    private static final long DRAIN_SECONDS = 20;
    private static final long END_OF_STREAM_NANOS = TimeUnit.SECONDS.toNanos(3);
    private static final AtomicInteger THREADS = new AtomicInteger();

    private final List<Node> nodes;
    private final RemoteSettings settings;
    private final Map<String, Participant> participants = new ConcurrentHashMap<>();
    private final List<ParticipantStream> streams = new CopyOnWriteArrayList<>();
    private ExecutorService callers = newCallers();
    private ScheduledExecutorService loop = newLoop();
    private @Nullable Thread search;
    private volatile @Nullable StreamDiagnostics diagnostics;
    private volatile @Nullable ClassLoader applicationLoader;
    private boolean isClosed;

    ParticipantStreams(List<Node> nodes, RemoteSettings settings) {
        this.nodes = nodes;
        this.settings = settings;
    }

    private ExecutorService newCallers() {
        return Executors.newCachedThreadPool(task -> {
            Thread thread = thread(task, true);
            // It would inherit that of an event loop, which other applications in this JVM may have started.
            thread.setContextClassLoader(applicationLoader);
            return thread;
        });
    }

    /** Keeps a process alive that has nothing else to do than to take part. */
    private static ScheduledExecutorService newLoop() {
        return Executors.newSingleThreadScheduledExecutor(task -> thread(task, false));
    }

    private static Thread thread(Runnable task, boolean isDaemon) {
        // An inherited tenant or data source key would apply to every later call on this thread.
        Thread thread = new Thread(null, task, "holdfast-branch-" + THREADS.incrementAndGet(), 0, false);
        thread.setDaemon(isDaemon);
        return thread;
    }

    void expose(Introspection introspection) {
        diagnostics = new StreamDiagnostics(introspection);
    }

    void offer(Participant participant) {
        participants.put(participant.branch(), participant);
    }

    /** Opens the streams, or opens them again if more was offered since, or after {@link #leave}: frameworks pause applications. */
    synchronized void connect() {
        if (participants.isEmpty() || isClosed) {
            return;
        }
        stopSearch();
        applicationLoader = Thread.currentThread().getContextClassLoader();
        search = thread(new ReachableParticipants(Map.copyOf(participants), this::open), false);
        search.start();
    }

    private void stopSearch() {
        if (search != null) {
            search.interrupt();
            search = null;
        }
    }

    private synchronized void open(Map<String, Participant> reachable) {
        if (!Thread.currentThread().equals(search)) {
            return;
        }
        streams.forEach(ParticipantStream::leave);
        streams.clear();
        if (loop.isShutdown()) {
            callers = newCallers();
            loop = newLoop();
        }
        for (Node node : nodes) {
            ParticipantStream stream = new ParticipantStream(node, settings, reachable, diagnostics, callers, loop);
            streams.add(stream);
            stream.start();
        }
    }

    boolean isOpenTo(Node node) {
        return streams.stream().anyMatch(stream -> stream.isOpenTo(node));
    }

    /** Leaves for ever. */
    synchronized void close() {
        isClosed = true;
        leave();
    }

    /** Takes no more calls, and waits for those that run. */
    synchronized void leave() {
        stopSearch();
        streams.forEach(ParticipantStream::leave);
        callers.shutdown();
        try {
            if (!callers.awaitTermination(DRAIN_SECONDS, TimeUnit.SECONDS)) {
                callers.shutdownNow();
            }
            long untilNanos = System.nanoTime() + END_OF_STREAM_NANOS;
            for (ParticipantStream stream : streams) {
                stream.awaitEnd(untilNanos);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        streams.clear();
        loop.shutdownNow();
    }
}
