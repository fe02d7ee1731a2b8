package io.holdfast.spring;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** A participant that notes its calls. */
final class Tickets implements Ticket {

    private final BlockingQueue<String> calls = new LinkedBlockingQueue<>();

    @Override
    public void hold(String seat) {
        calls.add("hold " + seat);
    }

    @Override
    public void sell(String seat) {
        calls.add("sell " + seat);
    }

    @Override
    public void free(String seat) {
        calls.add("free " + seat);
    }

    /** The next calls, once there are so many. */
    List<String> next(int count) {
        List<String> next = new ArrayList<>();
        while (next.size() < count) {
            try {
                next.add(Objects.requireNonNull(calls.poll(20, TimeUnit.SECONDS), () -> "only " + next));
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        }
        return next;
    }
}
