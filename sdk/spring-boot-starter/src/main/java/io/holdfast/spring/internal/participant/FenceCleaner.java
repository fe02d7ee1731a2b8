package io.holdfast.spring.internal.participant;

import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Deletes finished rows of the fences once an hour, so that their tables do not grow for ever. Each instance does, and takes what is left. */
final class FenceCleaner {

    private static final long PERIOD_MINUTES = 60;

    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor(task -> {
        Thread cleaner = new Thread(task, "holdfast-fence-cleaner");
        cleaner.setDaemon(true);
        return cleaner;
    });

    FenceCleaner(ParticipantFences fences) {
        var unused = thread.scheduleWithFixedDelay(fences::clean, 0, PERIOD_MINUTES, TimeUnit.MINUTES);
    }

    void stop() {
        thread.shutdownNow();
    }
}
