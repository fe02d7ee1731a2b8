package io.holdfast.discovery;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps this process in the registry while it is ready. Registry failures are logged and retried. */
final class Registration {

    private static final Logger LOG = LoggerFactory.getLogger(Registration.class);
    /** Outlasts an election, during which all nodes would otherwise leave together. */
    private static final int MAX_UNREADY_ROUNDS = 10;
    /** An unavailable registry delays a shutdown by this long at most. The entry then expires. */
    private static final Duration LEAVE_TIMEOUT = Duration.ofSeconds(5);

    /** The entry of this process. One thread calls it. */
    interface Entry {

        /** Publishes, renews or restores it. */
        void register() throws IOException;

        void deregister() throws IOException;
    }

    private final Entry entry;
    private final BooleanSupplier ready;
    private final Duration interval;
    private final CountDownLatch leaving = new CountDownLatch(1);
    private final CompletableFuture<Void> registered = new CompletableFuture<>();
    private final Thread thread = Thread.ofPlatform().name("discovery-registration").daemon().unstarted(this::run);
    private int unreadyRounds = MAX_UNREADY_ROUNDS;
    private State state = State.ABSENT;

    private enum State {
        ABSENT, REGISTERED, FAILING
    }

    Registration(Registry registry, NameWatch name, BooleanSupplier ready, Duration interval) {
        this(new Entry() {
            @Override
            public void register() throws IOException {
                registry.register();
                name.update(registry.foreignInstances());
            }

            @Override
            public void deregister() throws IOException {
                registry.deregister();
            }
        }, ready, interval);
    }

    Registration(Entry entry, BooleanSupplier ready, Duration interval) {
        this.entry = entry;
        this.ready = ready;
        this.interval = interval;
    }

    void start() {
        thread.start();
    }

    CompletableFuture<Void> whenRegistered() {
        return registered.copy();
    }

    /** Removes the entry, and then gives clients one interval to notice. */
    void leave() {
        leaving.countDown();
        try {
            thread.join(LEAVE_TIMEOUT.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void run() {
        try {
            do {
                unreadyRounds = ready.getAsBoolean() ? 0 : Math.min(unreadyRounds + 1, MAX_UNREADY_ROUNDS);
                update(unreadyRounds < MAX_UNREADY_ROUNDS ? State.REGISTERED : State.ABSENT);
            } while (!leaving.await(interval.toMillis(), TimeUnit.MILLISECONDS));
            if (state != State.ABSENT) {
                update(State.ABSENT);
                Thread.sleep(interval);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void update(State wanted) {
        try {
            if (wanted == State.REGISTERED) {
                entry.register();
                registered.complete(null);
            } else if (state != State.ABSENT) {
                entry.deregister();
            }
            if (state != wanted) {
                LOG.info(wanted == State.REGISTERED
                        ? "registered in the service registry"
                        : "left the service registry");
            }
            state = wanted;
        } catch (IOException | RuntimeException e) {
            if (state != State.FAILING) {
                LOG.atWarn().addKeyValue("why", e.getMessage()).log("cannot update the entry in the service registry");
            }
            state = State.FAILING;
        }
    }
}
