package io.holdfast.admin.diagnosis;

import io.holdfast.core.Transaction;
import io.holdfast.core.Wait;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.stream.Collectors;

/** Describes the waits of workflows for a {@link Diagnosis}. */
final class WaitText {

    private WaitText() {
    }

    static String of(Transaction saga) {
        return saga.openWaits().stream().map(WaitText::of).collect(Collectors.joining(", and "));
    }

    static String of(Wait wait) {
        return (wait.name().isEmpty() ? "sleeping" : "waiting for signal " + wait.name()) + " until "
                + Instant.ofEpochMilli(wait.untilWallMillis()).truncatedTo(ChronoUnit.SECONDS);
    }
}
