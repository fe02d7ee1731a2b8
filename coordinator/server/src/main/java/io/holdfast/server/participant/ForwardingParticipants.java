package io.holdfast.server.participant;

import io.holdfast.engine.Participants;
import java.util.function.Consumer;

/** A decorator of participant calls that leaves capacity and reachability to its delegate. */
public abstract class ForwardingParticipants implements Participants {

    protected final Participants next;

    protected ForwardingParticipants(Participants next) {
        this.next = next;
    }

    @Override
    public int room() {
        return next.room();
    }

    @Override
    public void whenThereIsRoom(Runnable listener) {
        next.whenThereIsRoom(listener);
    }

    @Override
    public void whenReachable(Consumer<String> listener) {
        next.whenReachable(listener);
    }
}
