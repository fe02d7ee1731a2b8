package io.holdfast.client;

import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/** A transaction of holds: all of them are confirmed together, or cancelled together. */
public interface Tcc extends Plan<Tcc> {

    /** Runs the plan, then the body. The branches that the body calls belong to the transaction. */
    Outcome<Void> run(Runnable body);

    /** As {@link #run(Runnable)}, with the value that the body returns. */
    <T extends @Nullable Object> Outcome<T> call(Callable<T> body);

    /**
     * Puts the holds only. The decision stays open until the deadline: {@link Holdfast#held} takes it.
     *
     * @return the gid
     */
    String hold();
}
