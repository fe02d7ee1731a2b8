package io.holdfast.runtime.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells the main thread that the process was asked to end (SIGTERM, SIGINT), so that it closes everything and returns. SIGHUP reloads
 * files, unless it comes because the terminal of the process was closed. Thread-safe.
 * <p>
 * It handles the signals instead of adding a shutdown hook. Before hooks run, the JVM has fixed its exit code (143 for SIGTERM). Only
 * {@link Runtime#halt} can change it, and that skips the other hooks, so that a flight recording would be lost. With a signal handler the
 * JVM ends like any program whose main thread returns. The price is a class that Java supports but does not specify (module
 * {@code jdk.unsupported}, JEP 260).
 */
public final class StopSignal implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(StopSignal.class);
    /** The terminal of the process that opens it. Opening fails if the process has none, or no longer has one. */
    private static final Path TERMINAL = Path.of("/dev/tty");

    private final CountDownLatch told = new CountDownLatch(1);
    private final List<Runnable> givingBack = new ArrayList<>();
    private final boolean hasTerminal = canOpenTerminal();
    private final Object hangups = new Object();
    private @Nullable Runnable atHangup;
    private boolean isHangupOwed;

    /** Handles the signals from now on. */
    public StopSignal() {
        take("TERM", this::tell);
        take("INT", this::tell);
        take("HUP", this::hangUp);
    }

    private void take(String name, Runnable action) {
        try {
            var signal = new sun.misc.Signal(name);
            var before = sun.misc.Signal.handle(signal, received -> action.run());
            givingBack.add(() -> sun.misc.Signal.handle(signal, before));
        } catch (IllegalArgumentException e) {
            // With -Xrs, or on a system without this signal. The log recovers from any end.
            LOG.atWarn().addKeyValue("signal", name)
                    .log("cannot install a handler for this signal; it will terminate the process immediately");
        }
    }

    void hangUp() {
        if (hasTerminal && !canOpenTerminal()) {
            tell();
            return;
        }
        // Each signal runs on its own thread. Without the lock an older reload could overwrite the result of a newer one.
        synchronized (hangups) {
            if (atHangup == null) {
                isHangupOwed = true;
                LOG.info("SIGHUP: there is nothing to reload at the moment");
            } else {
                atHangup.run();
            }
        }
    }

    private static boolean canOpenTerminal() {
        try (var in = Files.newByteChannel(TERMINAL)) {
            return in.isOpen();
        } catch (IOException e) {
            return false;
        }
    }

    /**
     * Sets the action for SIGHUP, usually to reload files. It runs on its own thread. If a signal came earlier it runs at once, because the
     * files that were read at the start may be outdated.
     */
    public void onHangup(Runnable action) {
        synchronized (hangups) {
            atHangup = action;
            if (isHangupOwed) {
                isHangupOwed = false;
                action.run();
            }
        }
    }

    /** Requests the stop without a signal. */
    public void tell() {
        told.countDown();
    }

    /** Waits until the process is asked to end. */
    public void await() throws InterruptedException {
        told.await();
    }

    /** Waits for at most {@code millis}. Returns whether the process was asked to end. */
    public boolean await(long millis) throws InterruptedException {
        return told.await(millis, TimeUnit.MILLISECONDS);
    }

    /** Restores the previous signal handlers. Call it last, when everything else is closed. */
    @Override
    public void close() {
        givingBack.forEach(Runnable::run);
    }
}
