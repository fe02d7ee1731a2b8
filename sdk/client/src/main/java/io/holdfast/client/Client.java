package io.holdfast.client;

import io.holdfast.client.internal.link.Link;

/**
 * The base class of the instances that {@link Holdfast#connect} returns.
 *
 * @deprecated use {@link Holdfast}
 */
@Deprecated
public abstract class Client implements Holdfast {

    /** Only Holdfast extends this class. */
    protected Client() {
    }

    /** Returns the connection to the coordinator, which is not public API. Use {@link Holdfast#status} to query a transaction. */
    public abstract Link link();
}
