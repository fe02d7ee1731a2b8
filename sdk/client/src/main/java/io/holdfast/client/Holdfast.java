package io.holdfast.client;

import io.holdfast.client.internal.ClientRuntime;
import io.holdfast.fence.Fence;
import java.util.Map;

/** The way to transactions. Thread-safe; an application has one. */
public interface Holdfast extends AutoCloseable {

    /**
     * Connects with a coordinator.
     *
     * @param settings the names of {@code docs/start/spring-boot.md}, for example {@code holdfast.server}
     * @throws IllegalArgumentException if a setting is unknown or wrong; the message names it
     */
    static Holdfast connect(Map<String, String> settings) {
        return ClientRuntime.connect(settings);
    }

    /** Plans a transaction of holds. */
    Tcc tcc();

    /** Plans a transaction of steps. */
    Saga saga();

    /** Goes on with what {@link Tcc#hold} has begun, in any request, on any instance. */
    Tcc held(String gid);

    /**
     * What became of a transaction.
     *
     * @throws io.holdfast.api.NoTransactionException if there is none with this id
     */
    Outcome<Void> ask(String gid);

    /**
     * Cancels a transaction that is undecided, a Saga too.
     *
     * @throws io.holdfast.api.NoTransactionException if there is none with this id
     */
    Outcome<Void> cancel(String gid);

    /** A stand-in for a branch that another service does. */
    <B> B branch(Class<B> contract);

    /**
     * Takes part: the coordinator calls {@code participant} from now on.
     *
     * @return the stand-in that callers use
     * @throws IllegalArgumentException if the contract is wrong, or another participant does this branch already
     */
    <B> B offer(Class<B> contract, B participant, Fence fence);

    /**
     * Prepares for messages that belong to transactions of a database. Call it once, at the start.
     *
     * @param fence {@link Fence#local} or {@link Fence#dtm} on that database
     * @throws IllegalStateException if it was called before
     */
    Messages messages(Fence fence);

    @Override
    void close();
}
