package io.holdfast.admission.access;

import java.time.Instant;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Closes one stream when its credentials are no longer valid. Owned by the stream's event loop. */
final class StreamGuard {

    /** A JWT remains valid for the tolerated clock skew after it expires, and is checked at this interval meanwhile. */
    private static final long MIN_DELAY_MILLIS = 500;

    private final Session session;
    private final ScheduledExecutorService loop;
    private final Predicate<Session> isValid;
    private final Runnable close;
    private @Nullable Future<?> expiry;
    private boolean isStopped;

    StreamGuard(Session session, ScheduledExecutorService loop, Predicate<Session> isValid, Runnable close) {
        this.session = session;
        this.loop = loop;
        this.isValid = isValid;
        this.close = close;
    }

    /** May be called from any thread. */
    void scheduleCheck() {
        loop.execute(this::check);
    }

    private void check() {
        if (isStopped) {
            return;
        }
        cancelTimer();
        Session current = session.reopen();
        Instant expiresAt = current.expiresAt();
        if (current.denial() != null || !isValid.test(current)) {
            isStopped = true;
            close.run();
        } else if (expiresAt != null) {
            long delay = Math.max(MIN_DELAY_MILLIS, expiresAt.toEpochMilli() - System.currentTimeMillis());
            expiry = loop.schedule(this::check, delay, TimeUnit.MILLISECONDS);
        }
    }

    void stop() {
        isStopped = true;
        cancelTimer();
    }

    private void cancelTimer() {
        if (expiry != null) {
            expiry.cancel(false);
        }
    }
}
