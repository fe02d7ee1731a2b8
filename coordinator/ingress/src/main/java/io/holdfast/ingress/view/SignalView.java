package io.holdfast.ingress.view;

import io.holdfast.core.Signal;
import java.time.Instant;

/** A signal that a Saga has accepted. */
public record SignalView(String name, String id, Instant sentAt, boolean received) {

    static SignalView of(Signal signal) {
        return new SignalView(signal.name(), signal.id(), Instant.ofEpochMilli(signal.sentWallMillis()),
                signal.isReceived());
    }
}
