package io.holdfast.runtime.call;

import io.holdfast.core.Transaction;
import io.holdfast.engine.Participants;
import io.holdfast.engine.dispatch.CallQueue;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** A decorator of participant calls that leaves capacity and reachability to its delegate. */
public abstract class ForwardingParticipants implements Participants {

    protected final Participants next;

    protected ForwardingParticipants(Participants next) {
        this.next = next;
    }

    /** Must pass the transaction on, because it determines who may receive the call. */
    @Override
    public abstract void callFor(Transaction transaction, Call call, Consumer<Result> whenDone);

    @Override
    public int room() {
        return next.room();
    }

    @Override
    public void whenThereIsRoom(Runnable listener) {
        next.whenThereIsRoom(listener);
    }

    @Override
    public String partition(Transaction transaction, String url) {
        return next.partition(transaction, url);
    }

    @Override
    public String tenant(Transaction transaction) {
        return next.tenant(transaction);
    }

    @Override
    public Map<String, Integer> concurrencyLimits() {
        return next.concurrencyLimits();
    }

    @Override
    public int slots(Transaction transaction, String url) {
        return next.slots(transaction, url);
    }

    @Override
    public void queuesSampled(Map<String, CallQueue> queues) {
        next.queuesSampled(queues);
    }

    @Override
    public void whenReachable(BiConsumer<String, String> listener) {
        next.whenReachable(listener);
    }
}
