package io.holdfast.etcd;

import io.etcd.jetcd.Watch;
import io.etcd.jetcd.options.WatchOption;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/** Follows keys on a daemon thread. A watch event only triggers a read, so compaction, a restore or a broken watch loses nothing. */
public final class Subscription implements AutoCloseable {

    private static final Logger LOG = System.getLogger(Subscription.class.getName());
    /** Bounds the delay if a watch fails silently. */
    private static final long POLL_MILLIS = 5_000;
    private static final long RETRY_MILLIS = 1_000;

    private final EtcdClient client;
    private final Keys keys;
    private final Consumer<Snapshot> onSnapshot;
    private final Consumer<EtcdException> onFailure;
    private final Semaphore events = new Semaphore(0);
    private final Thread thread;
    private volatile boolean isClosed;

    Subscription(EtcdClient client, Keys keys, Consumer<Snapshot> onSnapshot, Consumer<EtcdException> onFailure) {
        this.client = client;
        this.keys = keys;
        this.onSnapshot = onSnapshot;
        this.onFailure = onFailure;
        thread = new Thread(this::run, "holdfast-etcd");
        thread.setDaemon(true);
        thread.start();
    }

    private void run() {
        try {
            while (isOpen()) {
                try {
                    followUntilWatchEnds();
                } catch (EtcdException e) {
                    deliver(onFailure, e);
                }
                Thread.sleep(RETRY_MILLIS);
            }
        } catch (InterruptedException e) {
            // Closed.
        }
    }

    private void followUntilWatchEnds() throws EtcdException, InterruptedException {
        // Reading first finds a healthy member. The watch's creation event covers a change in between.
        deliver(onSnapshot, client.read(keys));
        AtomicBoolean hasEnded = new AtomicBoolean();
        Runnable end = () -> {
            hasEnded.set(true);
            events.release();
        };
        WatchOption options = WatchOption.builder().isPrefix(keys.isPrefix()).withRequireLeader(true)
                .withCreateNotify(true).build();
        Watch.Listener listener = Watch.listener(response -> events.release(), failure -> end.run(), end);
        try (Watch.Watcher watcher = client.call(etcd -> CompletableFuture
                .completedFuture(etcd.getWatchClient().watch(EtcdClient.bytes(keys.name()), options, listener)))) {
            while (isOpen() && !hasEnded.get() && !watcher.isClosed()) {
                if (events.tryAcquire(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
                    events.drainPermits();
                }
                deliver(onSnapshot, client.read(keys));
            }
        }
    }

    private <T> void deliver(Consumer<T> callback, T value) {
        try {
            if (isOpen()) {
                callback.accept(value);
            }
        } catch (RuntimeException e) {
            LOG.log(Level.WARNING, "cannot process the etcd key " + keys.name(), e);
        }
    }

    private boolean isOpen() {
        return !isClosed && !client.isClosed();
    }

    /** Reads the keys again without waiting for a change. Returns immediately. */
    public void refresh() {
        events.release();
    }

    @Override
    public void close() {
        isClosed = true;
        thread.interrupt();
    }
}
